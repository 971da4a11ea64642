package player

import (
	"context"
	"errors"
	"slices"
	"syscall"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/chaos/faultkind"
	"github.com/etcd-firedrill/firedrill/harness/internal/chaos/schedule"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
)

// strike injects the fault of an event. Unless the fault lasts, it also repairs it.
func (p *player) strike(ctx context.Context, e harness.ScheduleEvent, k faultkind.Kind) error {
	missed := p.onHost(ctx, func(ctx context.Context) error { return p.inject(ctx, k) })
	if schedule.Lasts(e, k) || (missed != nil && !errors.As(missed, new(missedError))) {
		return missed
	}
	if err := wait.For(ctx, e.For); err != nil {
		return err
	}
	if err := crew.Do(k.Hosts, func(host string) error { return p.repair(ctx, host, k) }); err != nil {
		return err
	}
	return missed
}

// inject returns a missedError if the fault needs a running etcd, and that has exited by itself.
func (p *player) inject(ctx context.Context, k faultkind.Kind) error {
	h := p.site.Hosts.Named(k.Hosts[0])
	before, err := h.Etcd(ctx)
	if err != nil {
		return err
	}
	if err := k.Needs.Check(h.Name(), before, nil); err != nil {
		return missedError{err}
	}
	if k.Effect == faultkind.Down {
		for _, host := range k.Hosts {
			p.health.takeDown(host, k.Repair == faultkind.Heal) // etcd may notice a failed disk after its repair
		}
	}
	if _, err = p.site.Inject(ctx, k.Fault, ""); err != nil && k.Needs == faultkind.EtcdRuns {
		if now, stateErr := h.Etcd(ctx); stateErr == nil && now.PID != before.PID {
			return missedError{err}
		}
	}
	p.site.Hosts.ForgetGone(ctx)
	return err
}

// repair ends faults of a host. If one had taken etcd down, it waits until etcd runs.
func (p *player) repair(ctx context.Context, host string, faults ...faultkind.Kind) error {
	h := p.site.Hosts.Named(host)
	for _, k := range faults {
		if err := p.onHost(ctx, func(ctx context.Context) error { return p.undo(ctx, h, k.Repair) }); err != nil {
			return err
		}
		if k.Repair != faultkind.BySupervisor {
			p.site.Recorder.Say(harness.FaultEvent, host, "repaired: %s", k.Name)
		}
	}
	if !slices.ContainsFunc(faults, func(k faultkind.Kind) bool { return k.Effect == faultkind.Down }) {
		return nil
	}
	return p.awaitStart(ctx, h)
}

// undo makes one repair, if the host needs it.
func (p *player) undo(ctx context.Context, h harness.Host, repair faultkind.Repair) (err error) {
	switch state, _ := h.Etcd(ctx); { // the next call reports a host that cannot be asked
	case repair == faultkind.Heal:
		_, err = harness.Heal{}.Do(ctx, p.site, h, "")
	case repair == faultkind.PowerOn:
		_, err = harness.PowerOn{}.Do(ctx, p.site, h, "")
	case repair == faultkind.Continue && state.Paused:
		err = h.Signal(ctx, syscall.SIGCONT)
	case repair == faultkind.Start && state.PID == 0:
		flags, _ := p.site.Hosts.Flags(h.Name())
		_, err = p.site.Provider.StartEtcd(ctx, h, flags, nil)
	}
	return err
}
