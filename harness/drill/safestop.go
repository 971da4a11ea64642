package drill

import (
	"context"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
)

// stoppedAtComplication reports whether the recovery met a complication, and stopped by itself.
func (d *drill) stoppedAtComplication() bool {
	ev := d.recorder.Evidence()
	return ev.Complication != nil && !ev.Procedure.Completed && !ev.Procedure.TimedOut
}

// rebootAfterStop reboots the hosts on which a stopped recovery may have left force-new-cluster, and records the settings with
// which their etcd starts then. A running etcd does not show what its files say now. The other hosts are not rebooted, because a
// cluster that is half recovered need not survive that.
func (d *drill) rebootAfterStop(ctx context.Context) error {
	if !d.stoppedAtComplication() {
		return nil
	}

	ev := d.recorder.Evidence()
	var hosts []harness.Host
	for _, view := range ev.After {
		h := d.site.Hosts.Named(view.Host)
		if view.Error == "" && h != nil && mayStartForced(ctx, h) {
			d.recorder.Say(harness.TrialEvent, view.Host, "rebooting the host, to read the settings that the recovery has left")
			hosts = append(hosts, h)
		}
	}
	if hosts == nil {
		return nil
	}

	if err := crew.Do(hosts, func(h harness.Host) error { return d.reboot(ctx, h) }); err != nil {
		return err
	}
	d.recorder.SetSettingsRestarted(harness.Settings{Members: memberSettings(ctx, &ev, hosts, ev.After)})
	return nil
}

// mayStartForced reports whether a host's supervised etcd runs with force-new-cluster, or may get other settings at its next start.
func mayStartForced(ctx context.Context, h harness.Host) bool {
	state, err := h.Etcd(ctx)
	if err != nil || state.ByHand != "" {
		return false
	}
	config, known := site.ConfigOn(ctx, h)
	filesDiffer := []harness.ProblemKind{harness.ProblemNotReloaded, harness.ProblemUnitDiffers, harness.ProblemManifests, harness.ProblemKubelet}
	return slices.Contains(filesDiffer, state.ProblemKind) || (known && config.Bool("force-new-cluster"))
}

// reboot powers a host off and on, and waits for the start of its etcd. It is no error if etcd does not start.
func (d *drill) reboot(ctx context.Context, h harness.Host) error {
	if err := h.PowerOff(ctx); err != nil {
		return err
	}
	if err := h.PowerOn(ctx); err != nil {
		return err
	}

	booting, cancel := context.WithTimeout(ctx, d.site.Limit(returnTimeout))
	defer cancel()
	_, _ = h.AwaitEtcd(booting, "the host has booted", func(now harness.EtcdState) bool { return now.Starts > 0 || !now.Manifest })
	return ctx.Err()
}
