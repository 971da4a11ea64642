package debianhosts

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/disks"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/settings"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/etcdfiles"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// HostSettings returns the supervision, firewall and file permission settings that protect etcd, by host. It omits hosts that
// cannot be queried.
func (p *Provider) HostSettings(ctx context.Context, hosts []harness.Host) map[string]harness.HostSettings {
	ctx, cancel := context.WithTimeout(ctx, disks.Timeout)
	defer cancel()
	byHost := map[string]harness.HostSettings{}
	for i, s := range crew.Map(hosts, func(h harness.Host) *harness.HostSettings { return p.settingsOfHost(ctx, h) }) {
		if s != nil {
			byHost[hosts[i].Name()] = *s
		}
	}
	return byHost
}

// setupProblems are the kinds of problem that a cluster can have from its first start.
var setupProblems = []harness.ProblemKind{harness.ProblemRestartPolicy, harness.ProblemVolatile, harness.ProblemManifests}

func (p *Provider) settingsOfHost(ctx context.Context, h harness.Host) *harness.HostSettings {
	m := p.Member(h.Name())
	inspector, ok := h.(etcdfiles.Inspector)
	if !ok {
		return nil
	}
	state, err := inspector.Inspect(ctx, m.Files())
	if err != nil {
		return nil
	}
	supervision := p.layoutOf(h.Name()).Supervision()
	out, err := h.Run(ctx, "systemctl show --all --property="+settings.UnitProperties+" -- "+words.Quote(supervision.Units()[0]))
	if err != nil || out.ExitCode != 0 {
		return nil
	}
	s := &harness.HostSettings{Supervision: settings.OfUnit(supervision.Role()+":", strings.Split(strings.TrimSpace(out.Stdout), "\n"))}
	s.Firewall, ok = p.firewallOf(ctx, h)
	if !ok {
		return nil
	}
	if s.MountPoints, err = p.mountPointsOf(ctx, h); err != nil {
		return nil
	}
	ofContainer, err := p.containerSettings(ctx, h)
	if err != nil {
		return nil
	}
	s.Supervision = append(s.Supervision, ofContainer...)
	if etcd, err := h.Etcd(ctx); err == nil && slices.Contains(setupProblems, etcd.ProblemKind) {
		s.Problem = etcd.Problem
	}
	if state.RestartPolicy != "" {
		s.Supervision = append(s.Supervision, settings.OfPod(state.RestartPolicy, state.HasLivenessProbe)...)
	}
	if p.hasKubeletStandIn(h.Name()) { // with a static Pod, manifests-sound asks whether the kubelet is enabled
		s.Supervision = append(s.Supervision, settings.KubeletState+"="+state.Units[layout.KubeletUnit])
	}
	for _, path := range slices.Sorted(maps.Keys(state.Files)) {
		if f := state.Files[path]; f.Identity != "" && (f.Object == harness.ObjectKey || f.Object == harness.ObjectData) {
			s.Files = append(s.Files, f.FileAccess)
		}
	}
	return s
}

// firewallOf returns a host's rules. If nft has never worked on these hosts, they cannot have any.
func (p *Provider) firewallOf(ctx context.Context, h harness.Host) (rules []string, known bool) {
	out, err := h.Run(ctx, "/usr/sbin/nft --stateless list ruleset")
	if err != nil || out.ExitCode != 0 || out.Dropped > 0 {
		return nil, err == nil && !p.nftWorks.Load()
	}
	p.nftWorks.Store(true)
	return settings.OfFirewall(out.Stdout), true
}

// Journal returns the last lines that the supervisor has logged for etcd, "" if the host cannot be asked.
func (p *Provider) Journal(ctx context.Context, host string, lines int) string {
	command := p.layoutOf(host).Supervision().JournalCommand()
	h := p.site.Hosts.Named(host)
	if h == nil {
		return ""
	}
	if command == "" {
		return p.nodes.Journal(ctx, h, lines)
	}
	out, _ := h.Run(ctx, command)
	all := strings.Split(strings.TrimSpace(p.site.Recorder.Passwords.Known(out.Stdout)), "\n")
	return strings.Join(all[max(0, len(all)-lines):], "\n")
}

// FindScript returns a script that lists the files large enough to be a database or a write-ahead log, except Debian's system
// files.
func (*Provider) FindScript() string {
	return `/usr/bin/find / -ignore_readdir_race -regextype egrep \
-regex '/(\.firedrill|dev|etc/(ssh|ssl|ld\.so\.cache)|proc|run|sys|usr|var/(cache|log|lib/(apt|docker/(buildkit|containerd|containers|image|network|volumes/metadata\.db)|dpkg|systemd|ucf)))' -prune -o -type f -size +15k -print`
}
