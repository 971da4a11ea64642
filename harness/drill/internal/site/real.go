package site

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/crew"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/parallel"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcdconfig"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/supervisor"
	"github.com/etcd-firedrill/firedrill/harness/words"
)

// Member returns the layout of a real host. ok is false for any other host.
func (c *Cluster) Member(host string) (m layout.Member, ok bool) {
	at := slices.Index(c.Initial, host)
	if c.Layout == nil || at < 0 {
		return m, false
	}
	return c.Layout.Members[at], true
}

// startWorkstation starts the workstation in the background.
func (hs *Hosts) startWorkstation(ctx context.Context, rack realhost.Rack) {
	hs.workstationUp = hs.inBackground(ctx, func(ctx context.Context) (err error) {
		if hs.workstation, err = rack.Workstation(ctx); err != nil {
			return err
		}
		return hs.certificates.issueToWorkstation(ctx, hs.workstation)
	})
}

// backgroundLimit bounds the start of a machine in the background.
const backgroundLimit = 5 * time.Minute

// inBackground starts work that only TearDown ends early, and returns a function that waits for it.
func (hs *Hosts) inBackground(ctx context.Context, work func(context.Context) error) (await func(context.Context) error) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), backgroundLimit)
	done := make(chan struct{})
	var err error
	go func() {
		defer close(done)
		defer cancel()
		err = crew.Surely(func() error { return work(ctx) })
	}()
	hs.mu.Lock()
	defer hs.mu.Unlock()
	hs.background = append(hs.background, func() { cancel(); <-done })
	return func(ctx context.Context) error {
		select {
		case <-done:
			return err
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// Workstation returns the workstation of real hosts. It starts after the hosts, and this waits until it is up.
func (hs *Hosts) Workstation(ctx context.Context) (realhost.Host, error) {
	if hs.workstationUp == nil {
		return nil, errors.New("this drill has no workstation")
	}
	if err := hs.workstationUp(ctx); err != nil {
		return nil, fmt.Errorf("start the workstation: %w", err)
	}
	return hs.workstation, nil
}

// realFlags returns the settings with which a real host's etcd founds the cluster.
func realFlags(m layout.Member) []string {
	defaults := []string{"initial-advertise-peer-urls=" + m.PeerURL, "initial-cluster=" + m.Name + "=" + m.PeerURL, "initial-cluster-token=etcd-cluster"}
	return harness.ChangeFlags(defaults, slices.Concat(m.Flags, m.Birth, []string{"name=" + m.Name, "data-dir=" + m.DataDir})...)
}

// introduce says which real host is which, and notes the facts that a procedure's steps need.
func (hs *Hosts) introduce(ctx context.Context) error {
	var unenforced []string
	for _, m := range hs.cluster.Layout.Members {
		unenforced = append(unenforced, m.Unenforced...)
		if m.Hostname != m.Host || m.Name != m.Host || m.Address.IsValid() {
			hs.recorder.Say(harness.DrillEvent, m.Host, "the host is %s at %s, and its member is %s", m.Hostname, hs.Named(m.Host).PeerAddress(), m.Name)
		}
		config, data := etcdconfig.Of(realFlags(m)), words.Quote(m.DataDir+"/member")
		if wal := config.Get("wal-dir"); wal != "" {
			data += " " + words.Quote(wal)
		}
		hs.templates.Known["member of "+m.Host], hs.templates.Known["data of "+m.Host] = words.Quote(m.Name), data
		hs.templates.Known["peer URLs of "+m.Host] = words.Quote(config.Get("initial-advertise-peer-urls"))
	}
	for _, line := range slices.Compact(slices.Sorted(slices.Values(unenforced))) {
		hs.recorder.Say(harness.WarningEvent, "", "a drill's hosts do not enforce %s", line)
	}
	if hs.certificates.TLS != nil {
		hs.templates.TLS = ownTLS
	}
	out, err := hs.Present()[0].Run(ctx, "test -e "+realhost.EtcdDir+"/etcdutl")
	hs.noEtcdutl = out.ExitCode != 0
	return err
}

// Etcdutl returns the program that reads and restores snapshots. Before etcd 3.5 that is etcdctl.
func (hs *Hosts) Etcdutl() string {
	if hs.noEtcdutl {
		return "etcdctl"
	}
	return "etcdutl"
}

// namesOf returns the names and the address by which a real host is reached, its hostname first.
func namesOf(m layout.Member, h harness.Host) []string {
	if h == nil {
		return m.Names()
	}
	return append(m.Names(), h.PeerAddress())
}

// GiveToEtcd makes etcd's user the owner of these files and directories on a real host.
func (hs *Hosts) GiveToEtcd(ctx context.Context, h harness.Host, paths ...string) error {
	m, ok := hs.cluster.Member(h.Name())
	if !ok || len(paths) == 0 {
		return nil
	}
	script := "chown -RH " + words.Quote(cmp.Or(m.User, "root")+":"+m.Group)
	for _, path := range paths {
		script += " " + words.Quote(path)
	}
	return supervisor.Run(ctx, h, script)
}

// ReplaceLost starts new real hosts under the names of the lost ones, and returns a function that waits for them.
func (hs *Hosts) ReplaceLost(ctx context.Context) (await func(context.Context) error) {
	lost := slices.DeleteFunc(slices.Clone(hs.cluster.Initial), func(name string) bool { return hs.Named(name) != nil })
	return hs.inBackground(ctx, func(ctx context.Context) error {
		return errors.Join(parallel.Map(lost, func(name string) error {
			if err := hs.OrderNew(ctx, name); err != nil {
				return fmt.Errorf("replace the lost host %s: %w", name, err)
			}
			hs.recorder.Say(harness.DrillEvent, name, "a new machine is up: its etcd is enabled but stopped, and has no data")
			return nil
		})...)
	})
}

// quickRestart is the longest RestartSec= with which a unit that keeps failing reaches systemd's default start limit of 5
// starts in 10 s (systemd-system.conf(5)).
const quickRestart = 2 * time.Second

// AgeCrashLoop leaves a unit whose etcd keeps failing as it would be some minutes later: one that restarts quickly has
// given up, and its start limit has expired. Otherwise systemd would refuse to start it for a recovery that begins at once.
func (hs *Hosts) AgeCrashLoop(ctx context.Context, h harness.Host) error {
	m, _ := hs.cluster.Member(h.Name())
	if state, err := h.Etcd(ctx); m.Unit == "" || err != nil || state.Exits < 2 {
		return nil // a host that is off has no start limit
	}
	out, err := h.Run(ctx, "systemctl show --property=RestartUSec --value "+words.Quote(m.Unit))
	if pause, unknown := time.ParseDuration(strings.TrimSpace(out.Stdout)); err == nil && unknown == nil && pause <= quickRestart {
		err = supervisor.Stop(ctx, h)
	}
	if err != nil {
		return err
	}
	_, err = h.Run(ctx, "systemctl reset-failed "+words.Quote(m.Unit)) // it fails for an unloaded unit, which has no limit
	return err
}

// Journal returns the last lines that systemd has logged for etcd's unit, "" if the host has no such unit or cannot be asked.
func (hs *Hosts) Journal(ctx context.Context, host string, lines int) string {
	m, _ := hs.cluster.Member(host)
	h := hs.Named(host)
	if m.Unit == "" || h == nil {
		return ""
	}
	// etcd follows a wrong flag with its usage, whose lines are empty or indented.
	out, _ := h.Run(ctx, fmt.Sprintf("journalctl --output=cat --lines=500 --unit=%s | grep -v -e '^$' -e '^  ' | tail -n %d", words.Quote(m.Unit), lines))
	return strings.TrimSpace(out.Stdout)
}

// Rejoin starts the etcd of a real host as a member that was added to the cluster. The procedures in recovery call it.
func (s *Site) Rejoin(ctx context.Context, on harness.Host) error {
	flags, _ := s.Hosts.Flags(on.Name())
	return supervisor.Start(ctx, on, flags, "initial-cluster="+etcdconfig.Of(flags).Get("initial-cluster"), "initial-cluster-state=existing")
}
