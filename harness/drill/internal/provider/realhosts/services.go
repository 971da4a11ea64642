package realhosts

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/words"
)

// startServices enables and starts a host's other units. It ignores their dependencies, which would start the etcd of a new
// machine.
func (p *Provider) startServices(ctx context.Context, h harness.Host) error {
	for _, s := range p.layoutOf(h.Name()).Services {
		out, err := h.Run(ctx, fmt.Sprintf("systemctl --no-reload enable %s && timeout 10 systemctl --job-mode=ignore-dependencies start %[1]s", s.Unit))
		if err != nil {
			return err
		}
		if out.ExitCode != 0 {
			p.site.Recorder.Say(harness.WarningEvent, h.Name(), "%s does not start: %s", s.Unit, words.LastLine(out.Stderr))
		}
	}
	return nil
}

// services has the state of a host's units beside etcd's.
type services map[string]unitState

type unitState struct{ active, restarting, enabled bool }

// noteServices notes the states before the recovery.
func (p *Provider) noteServices(ctx context.Context) (err error) {
	p.services = map[string]services{}
	for _, h := range p.site.Hosts.WithOthers() {
		if p.services[h.Name()], err = p.readServices(ctx, h); err != nil {
			return err
		}
	}
	return nil
}

// recordServices records the units that the recovery has left stopped or disabled.
func (p *Provider) recordServices(ctx context.Context, h harness.Host) error {
	now, err := p.readServices(ctx, h)
	if err != nil {
		return err
	}
	isMember := slices.Contains(p.site.Cluster.Initial, h.Name())
	if now == nil && isMember {
		return nil // other checks judge a member that is off
	}
	for unit, before := range p.services[h.Name()] {
		name := strings.TrimSuffix(unit, ".service")
		if before.active {
			p.site.Recorder.SetHostComponent(name, h.Name(), now[unit].active || now[unit].restarting)
		}
		if inSettings := isMember && unit == kubeletUnit; before.enabled && !now[unit].enabled && !inSettings {
			p.site.Recorder.AddDisabled(name, h.Name())
		}
	}
	return nil
}

// readServices returns nil for a host that is off. It leaves out the kubelet of etcd's Pod, which manifests-sound judges.
func (p *Provider) readServices(ctx context.Context, h harness.Host) (services, error) {
	m := p.layoutOf(h.Name())
	var units []string
	if p.hasKubeletStandIn(m.Host) || m.Name == "" && m.Supervisor() == layout.Kubelet {
		units = append(units, kubeletUnit)
	}
	for _, s := range m.Services {
		units = append(units, s.Unit)
	}
	if len(units) == 0 || site.IsOff(ctx, h) {
		return nil, nil
	}
	states := services{}
	for _, unit := range units {
		out, err := h.Run(ctx, fmt.Sprintf("systemctl is-active %s; systemctl is-enabled %[1]s", unit))
		if err != nil {
			return nil, fmt.Errorf("ask for %s on %s: %w", unit, h.Name(), err)
		}
		is := func(state string) bool { return slices.Contains(strings.Fields(out.Stdout), state) }
		states[unit] = unitState{active: is("active"), restarting: is("activating") || is("reloading"), enabled: is("enabled")}
	}
	return states, nil
}
