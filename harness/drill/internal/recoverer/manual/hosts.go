package manual

import (
	"context"
	"crypto/sha256"
	"errors"
	"io"
	"os"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/bastion"
)

// listHosts prints all hosts, including those that are gone.
func listHosts(ctx context.Context, r *request) error {
	var all []bastion.Host
	for _, name := range r.site.Hosts.EverKnown() {
		h := r.site.Hosts.Named(name)
		if h == nil {
			all = append(all, bastion.Host{Name: name, Power: bastion.Gone})
			continue
		}
		all = append(all, r.recovery.Look(ctx, h))
	}
	return bastion.PrintHosts(r.out, all, r.option)
}

// Look returns the state of a host, as its agent and its runtime report it.
func (r *Recovery) Look(ctx context.Context, h harness.Host) bastion.Host {
	view := bastion.Host{Name: h.Name(), Power: bastion.PowerOn, ClientURL: r.site.Cluster.Given.TLS.Scheme() + "://" + h.ClientAddress()}
	view.PeerURL, _ = r.site.Hosts.URLs(h.Name())
	state, err := h.Etcd(ctx)
	switch {
	case errors.Is(err, harness.ErrHostOff):
		view.Power = bastion.PowerOff
	case errors.Is(err, harness.ErrHostGone):
		view.Power = bastion.Gone
	case err != nil:
		r.site.Hosts.NoteLost(h, err)
	default:
		view.Etcd = bastion.EtcdOf(state)
	}
	return view
}

// orderHosts provisions new hosts. A spare host is already up, and is only marked as used.
func orderHosts(ctx context.Context, r *request) error {
	for _, name := range r.args {
		if r.recovery.claimSpare(name) {
			continue
		}
		if err := r.site.OrderNew(ctx, name); err != nil {
			return blameHarness(ctx, err)
		}
	}
	return nil
}

func powerOn(ctx context.Context, r *request) error {
	if err := r.site.Hosts.MayPowerOn(r.host); err != nil {
		return err
	}
	return r.host.PowerOn(ctx)
}

func reboot(ctx context.Context, r *request) error {
	if err := r.site.Hosts.MayPowerOn(r.host); err != nil {
		return err
	}
	_, err := harness.Reboot{}.Do(ctx, r.site, r.host, "")
	return err
}

// putFile writes a file to a host, and records it if it is a backup.
func putFile(ctx context.Context, r *request) error {
	mode, err := bastion.ParseMode(r.args[2])
	if err != nil {
		return err
	}
	begun := r.recorder.Now()
	sum := sha256.New()
	if err := r.host.Upload(ctx, r.args[1], mode, io.TeeReader(r.in, sum)); err != nil {
		return err
	}
	r.recovery.noteUpload(r.host.Name(), begun, sum.Sum(nil))
	return nil
}

// printLog prints etcd's log since the host came up. It leaves out earlier logs of a host of that name, because an
// operator would have lost them with the machine, or must read them from a file on the host.
func printLog(ctx context.Context, r *request) error {
	if _, err := r.host.Etcd(ctx); err != nil {
		return err // a host that is off shows nothing
	}
	log, err := r.recorder.Log(r.host.Name())
	if err != nil {
		return blameHarness(ctx, err)
	}
	f, err := os.Open(log.Path())
	if err != nil {
		return blameHarness(ctx, err)
	}
	defer f.Close()
	if _, err := f.Seek(log.SinceUp(), io.SeekStart); err != nil {
		return blameHarness(ctx, err)
	}
	for {
		more := log.Grown()
		if _, err := io.Copy(r.out, f); err != nil || !r.option {
			return err
		}
		select {
		case <-more:
		case <-ctx.Done():
			return nil
		}
	}
}
