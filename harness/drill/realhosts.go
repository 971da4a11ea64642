package drill

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/preview"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/hint"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/wait"
	"github.com/etcd-firedrill/firedrill/reports"
)

// WriteCluster writes the files of a built-in cluster, "systemd" or "kubeadm", to a new directory. Options.Cluster takes
// the directory.
func WriteCluster(dir, from string) error { return layout.Write(dir, from) }

// Preview returns how a drill understands its cluster and its runbook, or nil without Options.Cluster. It starts and
// builds nothing.
func Preview(s harness.Scenario, o Options) ([]reports.PlanPart, error) {
	p, err := planned(s, o)
	if err != nil || p.layout == nil {
		return nil, err
	}
	return preview.Of(p.layout, p.runbook, o.Runbook.On), nil
}

// loadLayout reads the cluster of real hosts, nil if the options name none.
func loadLayout(s harness.Scenario, o Options) (*layout.Cluster, error) {
	if o.Cluster == "" {
		return nil, nil
	}
	if _, err := harness.UserFlags(o.EtcdArgs); err != nil {
		return nil, err
	}
	members := o.Members
	if slices.Contains(layout.Builtins, o.Cluster) {
		members = cmp.Or(members, s.Given.Members)
	}
	moves := harness.NeededBy(s.Break...).Address
	return layout.Variant{TLS: moves || aboutCertificates(s), Addresses: moves}.Load(o.Cluster, members, o.EtcdArgs)
}

// portable is a documented procedure that also has steps for real hosts.
type portable interface {
	StepsOnRealHosts(hosts []string) ([]harness.Step, error)
}

const disastersHint = "run your runbook with one of the disasters in firedrill list, such as quorum-lost, or leave out --cluster"

// onRealHosts adapts the plan to real hosts, or returns why they cannot run it.
func (p *plan) onRealHosts(o Options) (err error) {
	s := &p.scenario
	if o.Kubernetes {
		return hint.Add(errors.New("real hosts cannot run a control plane"), "leave out --kubernetes or --cluster")
	}
	if err := p.lacksTLS(); err != nil {
		return err
	}
	procedure, ok := s.Recover.(portable)
	why := ""
	switch {
	case s.Recover != nil && !ok && !p.kind.manual:
		why = "its documented procedure is not written for them"
	case s.AtBirth:
		why = "it strikes while the cluster is created"
	case s.TwoVersions:
		why = "it needs two versions of etcd"
	case s.Given.TLS != (harness.TLSFiles{}) || s.Given.Room > 0:
		why = "its cluster has certificates or a quota of its own"
	case hasCheck(s.Premises, check.HostsWereOff{}) && !s.OldHostsReturn:
		why = "its lost hosts stay off with their disks, and real hosts come back as new machines"
	case ok:
		p.steps, err = procedure.StepsOnRealHosts(p.hosts)
	}
	if why != "" {
		return hint.Add(errors.New("real hosts cannot run it, because "+why), disastersHint)
	}
	s.Given.Grown = false
	for _, c := range s.Promises {
		if c, is := c.(check.MembersAre); is && !acceptsEveryone(c) {
			if _, unknown := c.Who.Select(p.hosts, p.hosts[0]); unknown != nil {
				return hint.Add(fmt.Errorf("it expects the members %s, and the real hosts are %s", c.Who, harness.Hosts(p.hosts...)), "give --expect-members with only these hosts")
			}
		}
	}
	return err
}

// runtime returns the runtime of the plan's hosts. For real hosts it builds their images.
func (p *plan) runtime(ctx context.Context, rt harness.Runtime) (harness.Runtime, error) {
	if p.layout == nil {
		return rt, nil
	}
	builder, ok := rt.(realhost.Runtime)
	if !ok {
		err := &unsuitedError{scenario: p.scenario.Name, reason: fmt.Errorf("real hosts need a Docker engine, and the runtime is %s", rt.Name())}
		return nil, hint.Add(err, "use --runtime container, or leave out --cluster")
	}
	return builder.ForRealHosts(ctx, p.layout)
}

// replaceLost begins to replace the real hosts that the strike destroyed, while the disaster is detected. It stops the
// backup job, so that the newest backup is of before the strike.
func (d *drill) replaceLost(ctx context.Context) {
	if d.plan.layout != nil {
		d.site.Backups.Stop()
		d.replaced = d.site.Hosts.ReplaceLost(ctx)
	}
}

// prepareRealHosts waits for the hosts that replace the lost ones, and gives a manual recovery its clients and its
// backup.
func (d *drill) prepareRealHosts(ctx context.Context) error {
	if d.replaced == nil {
		return nil
	}
	if err := d.replaced(ctx); err != nil || !d.plan.kind.manual {
		return err
	}
	if err := errors.Join(d.notePods(ctx, false), d.site.Hosts.Everywhere(ctx, d.site.Hosts.AgeCrashLoop)); err != nil {
		return err
	}
	// Clients keep the endpoints of all expected members, because hosts keep their names. So it does not matter who
	// starts etcd: the recovery, or a reboot.
	members := d.plan.hosts
	for _, c := range d.scenario.Promises {
		if expected, is := c.(check.MembersAre); is {
			members, _ = expected.Who.Select(d.plan.hosts, d.plan.hosts[0]) // onRealHosts has checked it
		}
	}
	if err := d.site.Announce(ctx, members); err != nil {
		return err
	}
	return d.site.PlaceBackup(ctx)
}

// notePods records the running containers of static Pods, except etcd's. Before the recovery it records them as stopped,
// so that only those count as running that are seen again at collection.
func (d *drill) notePods(ctx context.Context, runs bool) error {
	if d.plan.layout == nil || d.plan.layout.Supervisor != layout.Kubelet {
		return nil
	}
	return d.site.Hosts.Everywhere(ctx, func(ctx context.Context, h harness.Host) error {
		if site.IsOff(ctx, h) {
			return nil
		}
		ctx, cancel := context.WithTimeout(ctx, podsTimeout)
		defer cancel()
		return wait.UntilOr(ctx, 4*wait.Often, "crictl on "+h.Name()+" lists the static Pods", func(ctx context.Context) (bool, string, error) {
			out, err := h.Run(ctx, "crictl ps --output json")
			if err != nil || out.ExitCode != 0 {
				return false, out.Stderr, err
			}
			names, err := containerNames(out.Stdout)
			if err != nil {
				return false, err.Error(), nil
			}
			for _, name := range names {
				d.recorder.SetHostComponent(name, h.Name(), runs)
			}
			ev := d.recorder.Evidence()
			for name, host := range ev.ComponentHosts {
				if runs && host == h.Name() && !ev.Components[name] {
					return false, name + " does not run", nil
				}
			}
			return true, "", nil
		})
	})
}

// noteKubelets records whether the kubelet runs on the hosts that have it beside etcd's unit.
func (d *drill) noteKubelets(ctx context.Context, hosts []harness.Host) error {
	for _, h := range hosts {
		if !d.site.Cluster.HasKubeletStandIn(h.Name()) || site.IsOff(ctx, h) {
			continue
		}
		out, err := h.Run(ctx, "systemctl is-active kubelet")
		if err != nil {
			return fmt.Errorf("ask for the kubelet on %s: %w", h.Name(), err)
		}
		state := strings.TrimSpace(out.Stdout)
		d.recorder.SetHostComponent("kubelet", h.Name(), state == "active" || state == "activating")
	}
	return nil
}

// containerNames returns the names in the JSON of crictl ps, except those of etcd's containers.
func containerNames(printed string) (names []string, err error) {
	var list struct {
		Containers []struct{ Metadata struct{ Name string } }
	}
	if err := json.Unmarshal([]byte(printed), &list); err != nil {
		return nil, fmt.Errorf("read the output of crictl ps: %w", err)
	}
	for _, c := range list.Containers {
		if !strings.Contains(c.Metadata.Name, "etcd") {
			names = append(names, c.Metadata.Name)
		}
	}
	return names, nil
}

// podsTimeout is how long a kubelet may take to start a Pod whose manifest the last step has moved back.
const podsTimeout = 10 * time.Second
