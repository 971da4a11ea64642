package debianhosts

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/supervisor"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

// Scripts that take the name of a unit.
const (
	// startUnit ignores the dependencies, which would start the etcd of a new machine.
	startUnit = "systemctl --no-reload enable %[1]s; systemctl reset-failed %[1]s; timeout 10 systemctl --job-mode=ignore-dependencies start %[1]s"
	staysUp   = `systemctl is-active %[1]s && systemctl is-enabled %[1]s && test "$(systemctl show --property=NRestarts --value %[1]s)" = 0`
	standIn   = "systemctl disable --now %[1]s; cp -r " + realhost.StandInDir + "/%[1]s/. /etc/systemd/system.control && systemctl daemon-reload"
	// staysUpNow allows earlier restarts, because an application may fail until its other parts are up.
	staysUpNow = `systemctl is-active %[1]s && systemctl is-enabled %[1]s &&
test "$(date +%%s -d "$(systemctl show --property=ActiveEnterTimestamp --value %[1]s)")" -le "$(date +%%s -d '3 seconds ago')"`
	// showState waits up to 20 s for a starting unit, and prints its state. A unit in a crash loop is still activating after
	// that time.
	showState = `for _ in $(seq 20); do test "$(systemctl is-active %[1]s)" = activating || break; sleep 1; done
systemctl is-active %[1]s; systemctl is-enabled %[1]s`
)

// hostUnit is a unit on a host.
type hostUnit struct{ host, unit string }

// StartServices starts a host's other units. One that does not start is no error, because BeforeStrike replaces it.
func (p *Provider) StartServices(ctx context.Context, h harness.Host) error {
	for _, s := range p.layoutOf(h.Name()).Services {
		if _, err := h.Run(ctx, fmt.Sprintf(startUnit, s.Unit)); err != nil && !site.IsOff(ctx, h) {
			return err
		}
	}
	return nil
}

// BeforeStrike replaces the services that did not keep running with stubs, so that all services are running before the fault.
func (p *Provider) BeforeStrike(ctx context.Context) error {
	p.recordMissingAuth()
	p.recordAssumedLogins()
	if err := p.recordDockerVersion(ctx); err != nil {
		return err
	}
	if err := p.rememberKubernetesFiles(ctx); err != nil {
		return err
	}
	if p.site.Recorder.Evidence().Occurrence == harness.SecondTime {
		p.recordDepartures()
		return p.recordStubs(ctx) // the services stay as the first recovery left them
	}
	test := staysUp
	if len(p.layout.Applications) > 0 {
		test += " || { " + staysUpNow + "; }"
	}
	err := onEach(ctx, p.site.Hosts.WithOthers(), func(ctx context.Context, h harness.Host) error {
		for _, s := range p.layoutOf(h.Name()).Services {
			out, err := h.Run(ctx, fmt.Sprintf(test, s.Unit))
			if err != nil {
				return err
			}
			if out.ExitCode != 0 {
				p.failedUnits.Store(hostUnit{h.Name(), s.Unit}, true)
				p.site.Recorder.Say(harness.WarningEvent, h.Name(), "%s does not keep running in the drill, so a stub replaces it", s.Unit)
			}
		}
		return p.installServices(ctx, h)
	})
	if err != nil {
		return err
	}
	return p.recordStubs(ctx)
}

// installServices starts a host's services, with stubs for those that did not keep running.
func (p *Provider) installServices(ctx context.Context, h harness.Host) error {
	for _, s := range p.layoutOf(h.Name()).Services {
		if _, failed := p.failedUnits.Load(hostUnit{p.layout.Predecessor(h.Name()), s.Unit}); !failed {
			continue
		}
		if err := supervisor.Run(ctx, h, fmt.Sprintf(standIn, s.Unit)); err != nil {
			return err
		}
	}
	return p.StartServices(ctx, h)
}

// recordServices records whether a host's other units run, and start at boot.
func (p *Provider) recordServices(ctx context.Context, h harness.Host) error {
	m := p.layoutOf(h.Name())
	isMember := m.Name != ""
	var units []string
	if p.hasKubeletStandIn(m.Host) || (!isMember && m.HasKubelet()) { // the check manifests-sound covers the kubelet that runs etcd's Pod
		units = append(units, layout.KubeletUnit)
	}
	for _, s := range m.Services {
		units = append(units, s.Unit)
	}
	if len(units) == 0 || (isMember && site.IsOff(ctx, h)) {
		return nil
	}
	for _, unit := range units {
		out, err := h.Run(ctx, fmt.Sprintf(showState, unit))
		if err != nil && !site.IsOff(ctx, h) {
			return fmt.Errorf("query the state of %s on %s: %w", unit, h.Name(), err)
		}
		name := strings.TrimSuffix(unit, ".service")
		is := func(state string) bool { return slices.Contains(strings.Fields(out.Stdout), state) }
		p.site.Recorder.SetHostComponent(name, h.Name(), is("active") || is("reloading"))
		if inSettings := isMember && unit == layout.KubeletUnit; (is("disabled") || is("masked")) && !inSettings {
			p.site.Recorder.AddDisabled(name, h.Name())
		}
	}
	return nil
}
