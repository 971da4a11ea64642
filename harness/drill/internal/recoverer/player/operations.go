package player

import (
	"context"
	"errors"
	"fmt"
	"time"

	"google.golang.org/grpc"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/chaos/faultkind"
	"github.com/etcd-firedrill/firedrill/harness/internal/chaos/schedule"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/ageing"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/supervisor"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
)

// operate performs an event that is not a fault. It calls underWay when an overlapping fault may begin.
func (p *player) operate(ctx context.Context, e harness.ScheduleEvent, underWay func()) error {
	switch e.Kind {
	case schedule.ReplaceMember, schedule.ReplaceWithLearner:
		return p.replace(ctx, e.Host, e.Kind == schedule.ReplaceWithLearner, underWay)
	case schedule.Compact, schedule.Defragment:
		return mayFail(p.maintain(ctx, e, underWay))
	}
	underWay()
	switch e.Kind {
	case schedule.Repair:
		return p.repair(ctx, e.Host, p.model.Faults(e.Host)...)
	case schedule.PromoteLearner:
		return p.promote(ctx, e.Host)
	case schedule.ChangePeerURL:
		return p.changePeerURL(ctx, e.Host)
	case schedule.Restart, schedule.Upgrade:
		return p.restart(ctx, e.Host, e.Kind == schedule.Upgrade)
	case schedule.MoveLeader:
		return mayFail(p.moveLeader(ctx, e.Host))
	}
	return errors.ErrUnsupported
}

// mayFail marks the error of an operation on which no later event depends.
func mayFail(err error) error {
	if err != nil {
		return missedError{err}
	}
	return nil
}

const maintenanceTimeout = 15 * time.Second

// maintain compacts or defragments. It calls underWay right after connecting, because the work itself takes only milliseconds.
func (p *player) maintain(ctx context.Context, e harness.ScheduleEvent, underWay func()) error {
	return p.ask(ctx, e.Host, maintenanceTimeout, func(ctx context.Context, c *clientv3.Client) error {
		member := etcdserverpb.NewMaintenanceClient(c.ActiveConnection()) // c's own methods would open a new connection
		status, err := member.Status(ctx, &etcdserverpb.StatusRequest{}, grpc.WaitForReady(true))
		if err != nil {
			return err
		}
		underWay()
		if e.Kind == schedule.Defragment {
			_, err = member.Defragment(ctx, &etcdserverpb.DefragmentRequest{})
			return err
		}
		_, err = c.Compact(ctx, p.middleOfHistory(status.Header.Revision), clientv3.WithCompactPhysical()) // the checks of watchers read the newer half
		return err
	})
}

// middleOfHistory returns the revision halfway between the cluster's first revision and the current one.
func (p *player) middleOfHistory(current int64) int64 {
	if p.site.Recorder.Evidence().Aged {
		return (ageing.Revision + current) / 2
	}
	return current / 2
}

func (p *player) moveLeader(ctx context.Context, to string) error {
	members := p.site.Hosts.Client()
	if v := members.Look(ctx, p.hostsNamed([]string{to}))[0]; v.Serves && v.Leader == v.MemberID {
		return fmt.Errorf("%s is already the leader", to)
	}
	return wait.Within(ctx, p.site.Limit(serviceTimeout), func(ctx context.Context) error {
		return members.AwaitLeader(ctx, p.hostsNamed(p.model.Available()), to)
	})
}

// restart stops a host's etcd gracefully, optionally upgrades it, and starts it again.
func (p *player) restart(ctx context.Context, host string, upgrade bool) error {
	h := p.site.Hosts.Named(host)
	p.health.takeDown(host, false)
	err := p.onHost(ctx, func(ctx context.Context) error {
		if err := p.site.Provider.StopEtcd(ctx, h); err != nil {
			return err
		}
		if upgrade {
			if err := installNewEtcd(ctx, h); err != nil {
				return err
			}
		}
		return p.undo(ctx, h, faultkind.Start)
	})
	if err != nil {
		return err
	}
	return p.awaitStart(ctx, h)
}

func installNewEtcd(ctx context.Context, h harness.Host) error {
	return supervisor.Run(ctx, h, harness.InstallEtcd(harness.NewEtcd).String())
}
