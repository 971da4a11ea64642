package drill

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/keyring"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/observe"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/settings"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/trial"
	"github.com/etcd-firedrill/firedrill/harness/internal/password/withhold"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// authTimeout is how long a member that serves may take to list its users and roles.
const authTimeout = 10 * time.Second

// readSettings returns the settings of these hosts, with the given users and roles. views say which version each member has.
func (d *drill) readSettings(ctx context.Context, hosts []harness.Host, views []harness.MemberView, auth []string) harness.Settings {
	ev := d.recorder.Evidence()
	return harness.Settings{Members: memberSettings(ctx, &ev, hosts, views), Auth: auth, Hosts: d.site.Provider.HostSettings(ctx, hosts)}
}

// withNewMachines gives each machine with a new name the host settings of the host that it replaces, because it must protect etcd
// as well. renamed has the new names by the old ones.
func withNewMachines(s harness.Settings, renamed map[string]string) harness.Settings {
	for lost, machine := range renamed {
		if protection, known := s.Hosts[lost]; known {
			s.Hosts[machine] = protection
		}
	}
	return s
}

// memberSettings returns, by host, the settings of the etcd that was started last. It omits hosts whose settings are unknown.
// If no member reports its version, the version from before the disaster is used.
func memberSettings(ctx context.Context, ev *harness.Evidence, hosts []harness.Host, views []harness.MemberView) map[string][]string {
	former := slices.Concat(slices.Collect(maps.Values(ev.Settings.Before.Members))...)
	members := map[string][]string{}
	for _, h := range hosts {
		if given, known := site.SettingsOn(ctx, h); known && !onlyTemporaryRan(ctx, ev, h) {
			version := cmp.Or(versionOn(h.Name(), views), versionOn(h.Name(), ev.Before))
			members[h.Name()] = settings.InForce(given, version, former...)
		}
	}
	return members
}

// onlyTemporaryRan reports whether etcd is not running on a host, and was last started by hand. The settings of such a
// temporary process do not describe the member.
func onlyTemporaryRan(ctx context.Context, ev *harness.Evidence, h harness.Host) bool {
	byHand := false
	for _, start := range ev.Starts {
		if start.Host == h.Name() && start.EtcdStart != nil {
			byHand = start.ByHand
		}
	}
	if !byHand {
		return false
	}
	state, err := h.Etcd(ctx)
	return err == nil && state.PID == 0
}

// versionOn returns the version of a host's member, or that of another one if it did not answer.
func versionOn(host string, views []harness.MemberView) (version string) {
	for _, v := range views {
		if v.Version != "" && (version == "" || v.Host == host) {
			version = v.Version
		}
	}
	return version
}

// keyRange matches the keys of a role's permission: see observe.Auth.
var keyRange = lazyregexp.New(`"(\\.|[^"\\])*"\.\."(\\.|[^"\\])*"`)

// withoutKeyRanges replaces the key ranges of roles, which are prefixes of the user's keys. Equal ranges get equal placeholders.
func withoutKeyRanges(auth []string) []string {
	for i, line := range auth {
		auth[i] = keyRange.ReplaceAllStringFunc(line, withhold.Placeholder)
	}
	return auth
}

// readAuth returns the users and roles. If etcd does not return them, it warns and returns nil.
func (d *drill) readAuth(ctx context.Context, source observe.Target) (auth []string) {
	ctx, cancel := context.WithTimeout(ctx, authTimeout)
	defer cancel()
	err := wait.UntilOr(ctx, wait.Often, "the users and roles are read", func(ctx context.Context) (ok bool, seen string, err error) {
		if auth, err = observe.Auth(ctx, source); keyring.Denied(err) {
			return false, "", err
		}
		return err == nil, fmt.Sprint(err), nil
	})
	if err != nil {
		d.recorder.Say(harness.WarningEvent, source.Host, "%v", err)
	}
	if d.opts.protectsData() && !d.opts.ShowOutput {
		return withoutKeyRanges(auth)
	}
	return auth
}

// recordRestartedSettings reads the settings after the post-recovery tests, because a file that was edited while etcd was
// running takes effect only at the next start. A host that does not respond keeps the settings that were read before.
func (d *drill) recordRestartedSettings(ctx context.Context) error {
	ev := d.recorder.Evidence()
	if !slices.ContainsFunc(ev.Trials, func(t harness.TrialRecord) bool { return t.Ran }) {
		return nil
	}

	hosts := slices.DeleteFunc(d.site.Hosts.Present(), func(h harness.Host) bool { return !slices.Contains(ev.Hosts, h.Name()) })
	now := d.readSettings(ctx, hosts, ev.After, nil)
	before := ev.Settings.Restarted
	now.Members = overlaid(before.Members, now.Members)
	now.Hosts = overlaid(before.Hosts, now.Hosts)
	d.recorder.SetSettingsRestarted(now)
	return nil
}

// recordFinalSettings calls recordRestartedSettings after the last post-recovery test. It skips that if the settings were
// already read between the restart test and a final kill-one-member, to avoid waiting for the killed host to boot.
func (d *drill) recordFinalSettings(ctx context.Context) error {
	ev := d.recorder.Evidence()
	_, restarted := ev.Trial(trial.RestartEveryHost{}.Spec())
	if restarted && d.noJobs(ctx) {
		if last := ev.Trials[len(ev.Trials)-1]; last.Ran && last.Spec == (trial.KillOneMember{}).Spec() {
			return nil
		}
	}
	return d.recordRestartedSettings(ctx)
}

// overlaid returns the entries of both maps. For a key in both, the entry of newer wins.
func overlaid[V any](older, newer map[string]V) map[string]V {
	if older == nil {
		return newer
	}
	both := maps.Clone(older)
	maps.Copy(both, newer)
	return both
}
