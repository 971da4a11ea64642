package drill

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/internal/cluster"
	"github.com/etcd-firedrill/firedrill/harness/internal/settings"
	"github.com/etcd-firedrill/firedrill/harness/internal/wait"
	"github.com/etcd-firedrill/firedrill/harness/observe"
)

// authPatience is how long a member that serves may take to list its users and roles.
const authPatience = 10 * time.Second

// memberSettings returns, by host, the settings of the etcd that was started last. It leaves out hosts that do not tell.
// views say which version each member has.
func memberSettings(ctx context.Context, hosts []harness.Host, views []harness.MemberView) map[string][]string {
	members := map[string][]string{}
	for _, h := range hosts {
		if given, known := site.SettingsOn(ctx, h); known {
			members[h.Name()] = settings.InForce(given, versionOn(h.Name(), views))
		}
	}
	return members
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

// readAuth returns the users and roles. If etcd does not give them, it warns and returns nil.
func (d *drill) readAuth(ctx context.Context, source observe.Target) (auth []string) {
	ctx, cancel := context.WithTimeout(ctx, authPatience)
	defer cancel()
	err := wait.UntilOr(ctx, wait.Often, "the users and roles are read", func(ctx context.Context) (ok bool, seen string, err error) {
		if auth, err = observe.Auth(ctx, source); cluster.Denied(err) {
			return false, "", err
		}
		return err == nil, fmt.Sprint(err), nil
	})
	if err != nil {
		d.recorder.Say(harness.WarningEvent, source.Host, "%v", err)
	}
	return auth
}

// recordRestartedSettings reads the settings after the trials, because a file that was edited under a running etcd
// takes effect only at its next start.
func (d *drill) recordRestartedSettings(ctx context.Context) error {
	ev := d.recorder.Evidence()
	if !slices.ContainsFunc(ev.Trials, func(t harness.TrialRecord) bool { return t.Ran }) {
		return nil
	}
	hosts := slices.DeleteFunc(d.site.Hosts.Present(), func(h harness.Host) bool { return !slices.Contains(ev.Hosts, h.Name()) })
	d.recorder.SetSettingsRestarted(harness.Settings{Members: memberSettings(ctx, hosts, ev.After)})
	return nil
}
