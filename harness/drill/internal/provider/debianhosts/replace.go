package debianhosts

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/observe"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/supervisor"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// replace starts the machine that takes the place of a lost host, if there is one.
func (p *Provider) replace(ctx context.Context, lost string) error {
	name := p.layout.Successor(lost)
	switch {
	case name == "":
		p.site.Recorder.Say(harness.DrillEvent, lost, "the host stays away, and no machine replaces it")
		return nil
	case p.layout.ComesBackEmpty(name):
		return p.provisionEmpty(ctx, name)
	}

	if err := p.site.OrderNew(ctx, name); err != nil {
		return err
	}
	state := p.layoutOf(name).Supervision().OnNewHost()
	if name == lost {
		p.site.Recorder.Say(harness.DrillEvent, name, "a new machine is up: %s", state)
	} else {
		p.site.Recorder.Say(harness.DrillEvent, name, "a new machine is up at %s, in the place of %s: %s", p.site.Hosts.LastAddress(name), lost, state)
	}
	return nil
}

// recordFirewallsOfNewMachines records the rules with which the machines with new names have booted. These differ from the lost hosts'
// rules if they name the host's own address.
func (p *Provider) recordFirewallsOfNewMachines(ctx context.Context) {
	for _, m := range p.layout.NewMachines {
		if rules, known := p.firewallOf(ctx, p.site.Hosts.Named(m.Host)); known {
			p.site.Recorder.SetFirewallBefore(m.Host, rules)
		}
	}
}

// provisionEmpty starts a machine that has the software and the user's other files, but neither etcd's configuration nor its
// certificates. etcd's unit is not enabled, and its disks belong to root.
func (p *Provider) provisionEmpty(ctx context.Context, name string) error {
	if err := p.site.Provision(ctx, name); err != nil {
		return err
	}

	h := p.site.Hosts.Named(name)
	m := p.layoutOf(name)
	script := m.ResetDisksScript() + " && rm -f --"
	for _, file := range p.layout.LostFiles(m) {
		script += " " + words.Quote(file)
	}
	if m.Unit != "" {
		script = fmt.Sprintf("systemctl --no-reload disable -- %s && %s && systemctl daemon-reload", words.Quote(m.Unit), script)
	}
	if err := supervisor.Run(ctx, h, script); err != nil {
		return err
	}

	if p.site.Certificates.TLS != nil { // for the drill's own etcdctl
		if _, err := p.placePair(ctx, h, m, namesOf(m, h), []harness.TLSFiles{ownTLS}, func(string) bool { return true }); err != nil {
			return err
		}
	}
	if err := p.supplyAtBoot(ctx, h, nil); err != nil {
		return err
	}
	if err := p.nodes.SetUpEmpty(ctx, h); err != nil {
		return err
	}
	p.site.Recorder.Say(harness.DrillEvent, name, "a new machine is up: it has the software, but no etcd configuration, certificates or backups")
	return p.installUnitsOfLostHost(ctx, h)
}

// recordMissingFiles records the configuration files and certificates that the recovery has not put on the empty machines.
func (p *Provider) recordMissingFiles(ctx context.Context, hosts []harness.Host) {
	if ev := p.site.Recorder.Evidence(); ev.Replacement == nil || ev.Replacement.Kind != harness.ReplacementEmpty {
		return
	}

	ofEtcd := map[string][]string{}
	ofKubernetes := map[string][]string{}
	for _, h := range hosts {
		if !p.layout.ComesBackEmpty(h.Name()) {
			continue
		}
		m := p.layoutOf(h.Name())
		needed := slices.Concat(m.ConfigurationFiles(), m.CertificateFiles())
		missing, err := missingOn(ctx, h, slices.Concat(needed, p.layout.LostFiles(m)))
		if err != nil {
			continue // the host may be off
		}
		among := func(files []string) []string {
			return slices.DeleteFunc(slices.Clone(files), func(file string) bool { return !slices.Contains(missing, file) })
		}
		if files := among(needed); len(files) > 0 {
			ofEtcd[h.Name()] = files
		}
		if p.layout.OnlyBackupsSurvive() {
			if files, isKnown := p.unrestoredKubernetesFiles(ctx, h, missing); isKnown {
				ofKubernetes[h.Name()] = files
			}
			p.noteMissingFiles(h.Name(), among(layout.OtherLostFiles(p.layout, m)))
		}
	}
	p.site.Recorder.SetMissingFiles(ofEtcd, p.unsavedFiles(ctx, hosts, ofEtcd))
	p.site.Recorder.SetMissingKubernetesFiles(ofKubernetes)
}

// missingOn returns those of the files that a host lacks.
func missingOn(ctx context.Context, h harness.Host, files []string) ([]string, error) {
	const listMissing = `for file; do [ -e "$file" ] || echo "$file"; done`
	var listed strings.Builder
	_, err := h.Exec(ctx, append([]string{"/bin/sh", "-c", listMissing, "sh"}, files...), harness.Streams{Out: &listed})
	return strings.Split(listed.String(), "\n"), err
}

// noteMissingFiles names the lost files that a completed recovery has not restored, and that no check covers.
func (p *Provider) noteMissingFiles(host string, files []string) {
	if len(files) > 0 && p.site.Recorder.Evidence().Procedure.Completed {
		p.site.Recorder.AddNote(host, "", "The recovery did not restore "+words.And(files)+".")
	}
}

// bootReplacements starts etcd on the replacements, if they are to be booted. This comes last before the recovery, because an empty
// cluster would hide the disaster from its detection.
func (p *Provider) bootReplacements(ctx context.Context) error {
	if p.layout.Replacement != harness.ReplacementBooted {
		return nil
	}
	hosts := slices.DeleteFunc(p.site.Hosts.PoweredOn(ctx), func(h harness.Host) bool { return !slices.Contains(p.layout.Lost, h.Name()) })
	return onEach(ctx, hosts, func(ctx context.Context, h harness.Host) error {
		if err := p.startWithoutData(ctx, h); err != nil {
			return fmt.Errorf("start etcd on the machine that replaces %s: %w", h.Name(), err)
		}
		return nil
	})
}

// firstStartTimeout is how long the etcd of a booted machine may take to exit or to serve, once it was started.
const firstStartTimeout = 10 * time.Second

// startWithoutData starts a replacement's etcd, and waits for the result. etcd exits if a survivor tells it that the member was
// bootstrapped before (isMemberBootstrapped in server/etcdserver/cluster_util.go). Otherwise it may found an empty cluster.
func (p *Provider) startWithoutData(ctx context.Context, h harness.Host) error {
	if err := p.site.Hide(h); err != nil {
		return err
	}
	err := wait.Within(ctx, backgroundLimit, func(ctx context.Context) error { return supervisor.Resume(ctx, h) })
	if err != nil {
		return err
	}

	result := "waits for other members"
	hasExited := false
	limited, cancel := context.WithTimeout(ctx, p.site.Limit(firstStartTimeout))
	defer cancel()
	_ = wait.Until(limited, wait.Often, "etcd has exited, or serves requests", func(ctx context.Context) (bool, string) {
		if state, err := h.Etcd(ctx); err == nil && state.Exits > 0 {
			result = "has exited"
			hasExited = true
			return true, ""
		}
		if servesRequests(ctx, p.site, h) {
			result = "serves requests; the drill keeps its own clients away from it"
			return true, ""
		}
		return false, ""
	})
	p.site.Recorder.Say(harness.DrillEvent, h.Name(), "etcd has started without data, and %s", result)
	if !hasExited {
		p.site.Recorder.AddAssumption("no client uses an empty cluster that the booted machines form")
		return ctx.Err()
	}

	if err := p.expireStartLimit(ctx, h); err != nil {
		return err
	}
	return p.StartServices(ctx, h)
}

// servesRequests reports whether a host's etcd answers a new client within half a second.
func servesRequests(ctx context.Context, s *site.Site, h harness.Host) bool {
	ctx, cancel := context.WithTimeout(ctx, time.Second/2)
	defer cancel()
	return observe.FreshServed(ctx, s.Hosts.Client().Targets(h)) == nil
}
