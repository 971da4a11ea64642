package rehearse

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/diskspace"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/optional"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/watchdog"
	"github.com/etcd-firedrill/firedrill/harness/internal/password"
	"github.com/etcd-firedrill/firedrill/harness/internal/password/withhold"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/port"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports"
)

// member is one host of the temporary cluster, and the observations of its etcd.
type member struct {
	harness.Host
	peerURL, clientURL string
	plain              *tlsProxy        // nil if the member has no plain endpoint
	restricted         *port.Listener   // the listener of plain
	output             *withhold.Filter // redacts etcd's exit messages; nil if they are shown in full
	lastPowerOff       time.Time
	poweringOff        atomic.Bool // etcd is about to be killed, so its exit is not reported

	report  reports.RehearsedHost
	hash    harness.MemberHash
	unasked string // why its etcd could not be asked
}

// PowerOff powers the host off. It records the time beforehand, because a member with much data takes a while to exit.
func (m *member) PowerOff(ctx context.Context) error {
	m.lastPowerOff = time.Now()
	m.poweringOff.Store(true)
	defer m.poweringOff.Store(false)
	return m.Host.PowerOff(ctx)
}

// Etcd returns the state of etcd with its last exit redacted, because post-recovery tests quote that in findings.
func (m *member) Etcd(ctx context.Context) (harness.EtcdState, error) {
	state, err := m.Host.Etcd(ctx)
	if state.LastExit != nil {
		state.LastExit = m.redacted(*state.LastExit)
	}
	return state, err
}

// redacted returns an exit without the words that may be the snapshot's keys or values.
func (m *member) redacted(exit harness.EtcdExit) *harness.EtcdExit {
	m.output.AddExit(exit.Words)
	if filtered := m.output.Text(exit.Words); filtered != exit.Words {
		exit.Words = filtered + " (" + withhold.Note + ")"
	}
	return &exit
}

// exitFilter returns the filter for etcd's exit messages, or nil if the user has asked to see them.
func (r *rehearsal) exitFilter() *withhold.Filter {
	if r.o.ShowOutput {
		return nil
	}

	filter := withhold.New()
	filter.Learn(new(password.Masker).Args(r.o.EtcdArgs)...)
	filter.Learn(r.plan.hosts...)
	return filter
}

// provision starts all hosts at once, and records their version of etcd.
func (r *rehearsal) provision(ctx context.Context, rt harness.Runtime) (err error) {
	begun := time.Now()
	ctx, cancel := within(ctx, hostsDeadline)
	defer cancel()
	if r.rack, err = rt.Build(ctx, r.report.ID); err != nil {
		return diskspace.FullFromText(err)
	}
	if err := optional.EraseIfAbandoned(r.rack); err != nil {
		return err
	}

	output := r.exitFilter()
	for _, name := range r.plan.hosts {
		r.members = append(r.members, &member{output: output, report: reports.RehearsedHost{Host: name}})
	}
	if err := crew.Do(r.members, func(m *member) (err error) {
		if m.Host, err = r.rack.Provision(ctx, harness.HostSpec{Name: m.report.Host, Event: func(e harness.HostEvent) { r.hostEvent(m, e) }}); err == nil {
			m.peerURL = fmt.Sprintf("https://%s:%d", m.PeerAddress(), harness.PeerPort)
			m.clientURL = fmt.Sprintf("https://%s:%d", m.PeerAddress(), harness.ClientPort)
		}
		return err
	}); err != nil {
		if cause := context.Cause(ctx); cause != nil && !errors.Is(err, cause) {
			err = fmt.Errorf("%w (%w)", cause, err)
		}
		return err
	}

	if r.report.EtcdVersion, err = toolVersion(ctx, r.members[0]); err != nil {
		return err
	}
	r.report.Phases.Hosts = milliseconds(time.Since(begun))
	r.say(harness.StepEvent, "", "%s up on the %s runtime, with etcd %s", words.Count(len(r.members), "host"), rt.Name(), r.report.EtcdVersion)
	return nil
}

var toolVersionLine = lazyregexp.New(`(?m)^etcdutl version: *([0-9]\S*)`)

func toolVersion(ctx context.Context, on harness.Host) (string, error) {
	out, err := on.Run(ctx, "etcdutl version")
	if err != nil {
		return "", err
	}
	found := toolVersionLine.FindStringSubmatch(out.Stdout)
	if out.ExitCode != 0 || found == nil {
		err := fmt.Errorf("get the version of etcdutl on %s: exit status %d: %s%s", on.Name(), out.ExitCode, out.Stdout, out.Stderr)
		return "", hint.Add(err, "a restore requires etcdutl in the same directory as etcd; etcdutl ships with etcd 3.5 and later")
	}
	return found[1], nil
}

// hostEvent reports an event as progress, or ends the rehearsal if it shows an internal error.
func (r *rehearsal) hostEvent(m *member, e harness.HostEvent) {
	switch {
	case e.Kind == harness.AgentLost:
		r.abort(hint.Add(fmt.Errorf("%w: on %s", harness.ErrAgentLost, e.Host), watchdog.AgentLostHint))
	case e.Kind == harness.ManifestBad:
		r.abort(hint.Add(fmt.Errorf("the manifest on %s cannot be run: %s", e.Host, e.Text),
			"check whether an --etcd-arg contains characters that are special in YAML"))
	case e.Kind == harness.HostUnpowered:
		r.say(harness.TrialEvent, e.Host, "powered off")
	case e.Kind != harness.EtcdExited || e.Exit == nil:
		// Of the other events, only exits are reported.
	case e.Exit.Asked || m.poweringOff.Load():
		// The rehearsal caused this exit.
	case diskspace.IsFullIn(e.Exit.Words):
		r.abort(fmt.Errorf("etcd on %s exited: %w", e.Host, syscall.ENOSPC))
	default:
		r.say(harness.WarningEvent, e.Host, "etcd %s", m.redacted(*e.Exit))
	}
}

func (r *rehearsal) hosts() (hosts []harness.Host) {
	for _, m := range r.members {
		hosts = append(hosts, m)
	}
	return hosts
}
