package manual

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/bastion"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/backups"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
)

// host returns a host that is there, on or off.
func (a HostAPI) host(name string) (harness.Host, error) {
	h := a.site.Hosts.Named(name)
	switch {
	case h != nil:
		return h, nil
	case slices.Contains(a.site.Hosts.EverKnown(), name):
		return nil, fmt.Errorf("%s: %w\nhint: firedrill host new %s orders a new, clean one of that name", name, harness.ErrHostGone, name)
	}
	return nil, fmt.Errorf("%w: there is no host %s\nhint: firedrill host ls lists them", site.ErrMistake, name)
}

func (a HostAPI) do(ctx context.Context, c bastion.Call, s harness.Streams) (int, error) {
	switch c.Verb {
	case bastion.List:
		return 0, bastion.PrintHosts(s.Out, a.list(ctx), c.Option())
	case bastion.New:
		return 0, a.order(ctx, c.Args)
	case bastion.Announce:
		return 0, a.recovery.announce(ctx, c.Args)
	case bastion.RestartComponents:
		return 0, a.site.RestartClients(ctx)
	case bastion.StopControllers, bastion.StartControllers:
		return 0, a.controllers(ctx, c, s.Out)
	case bastion.Backups:
		return 0, a.backups(ctx, c, s.Out)
	case bastion.Backup:
		return 0, a.backup(ctx, c.Args[0], s.Out)
	case bastion.Bundle:
		return 0, a.bundle(ctx, s.Out)
	case bastion.Env:
		return 0, a.Kit(ctx, c.By, s.Out)
	case bastion.Tool:
		return bastion.AwaitTool(s)
	case bastion.Join, bastion.Notice, bastion.Done, bastion.Leave, bastion.Resume, bastion.CallOff:
		return 0, fmt.Errorf("%w: this command works only on a game day", site.ErrMistake)
	}
	h, err := a.host(c.Args[0])
	if err != nil {
		return 0, err
	}
	if c.Verb == bastion.Exec {
		return a.exec(ctx, h, c.Args[1:], s)
	}
	return 0, a.on(ctx, h, c, s)
}

// on does to one host what is not a command.
func (a HostAPI) on(ctx context.Context, h harness.Host, c bastion.Call, s harness.Streams) error {
	switch c.Verb {
	case bastion.Put:
		return a.put(ctx, h, c.Args[1], c.Args[2], s.In)
	case bastion.PutTree:
		return h.UploadTree(ctx, c.Args[1], s.In)
	case bastion.Get:
		return h.Download(ctx, c.Args[1], s.Out)
	case bastion.GetTree:
		return h.DownloadTree(ctx, c.Args[1], s.Out)
	case bastion.Logs:
		return a.logs(ctx, h, c.Option(), s.Out)
	case bastion.Start:
		return a.start(ctx, h, c.Args[1:])
	case bastion.Stop:
		return a.stop(ctx, h)
	case bastion.Status:
		return bastion.PrintHost(s.Out, a.recovery.Look(ctx, h), c.Option())
	case bastion.On:
		if err := a.site.Hosts.MayPowerOn(h); err != nil {
			return err
		}
		return h.PowerOn(ctx)
	case bastion.Off:
		return h.PowerOff(ctx)
	case bastion.Reboot:
		if err := a.site.Hosts.MayPowerOn(h); err != nil {
			return err
		}
		if err := h.PowerOff(ctx); err != nil {
			return err
		}
		return h.PowerOn(ctx)
	case bastion.Heal:
		out, err := harness.Heal{}.Do(ctx, a.site, h, "")
		fmt.Fprint(s.Out, out.Stdout)
		return own(ctx, err)
	case bastion.Certify:
		text, err := a.site.Certify(ctx, h, c.Args[1])
		if err == nil {
			_, err = fmt.Fprintln(s.Out, text)
		}
		return err
	}
	return fmt.Errorf("the drill has no %s", c.Verb) // the bastion lets no other verb through
}

// order orders new hosts. A spare one is there already.
func (a HostAPI) order(ctx context.Context, names []string) error {
	for _, name := range names {
		if a.recovery.takes(name) {
			continue
		}
		if err := a.site.Hosts.OrderNew(ctx, name); err != nil {
			return own(ctx, err)
		}
	}
	return nil
}

// controllers stops or starts those of Kubernetes.
func (a HostAPI) controllers(ctx context.Context, c bastion.Call, to io.Writer) error {
	do := a.site.StopControllers
	if c.Verb == bastion.StartControllers {
		after, err := time.ParseDuration(c.Args[0])
		if err != nil {
			return err
		}
		do = func(ctx context.Context) (string, error) { return a.site.StartControllers(ctx, after) }
	}
	text, err := do(ctx)
	if err == nil {
		_, err = fmt.Fprintln(to, text)
	}
	return err
}

func (a HostAPI) put(ctx context.Context, h harness.Host, path, mode string, content io.Reader) error {
	bits, err := bastion.ParseMode(mode)
	if err != nil {
		return err
	}
	begun := a.recorder.Now()
	sum := sha256.New()
	if err := h.Upload(ctx, path, bits, io.TeeReader(content, sum)); err != nil {
		return err
	}
	a.recovery.brought(h.Name(), begun, sum.Sum(nil))
	return nil
}

// list returns every host that there is, or was.
func (a HostAPI) list(ctx context.Context) []bastion.Host {
	var all []bastion.Host
	for _, name := range a.site.Hosts.EverKnown() {
		h := a.site.Hosts.Named(name)
		if h == nil {
			all = append(all, bastion.Host{Name: name, Power: bastion.Gone})
			continue
		}
		all = append(all, a.recovery.Look(ctx, h))
	}
	return all
}

// Look returns what a host's agent and its runtime know.
func (r *Recovery) Look(ctx context.Context, h harness.Host) bastion.Host {
	told := bastion.Host{Name: h.Name(), Power: bastion.PowerOn, ClientURL: r.site.Cluster.Given.TLS.Scheme() + "://" + h.ClientAddress()}
	told.PeerURL, _ = r.site.Hosts.URLs(h.Name())
	state, err := h.Etcd(ctx)
	switch {
	case errors.Is(err, harness.ErrHostOff):
		told.Power = bastion.PowerOff
	case errors.Is(err, harness.ErrHostGone):
		told.Power = bastion.Gone
	case err != nil:
		r.site.Hosts.NoteLost(h, err)
	default:
		told.Etcd = bastion.EtcdOf(state)
	}
	return told
}

// logs prints what etcd logged on a host since the machine came up, and with follow what it logs from
// now on. Earlier logs of a machine of that name are the drill's alone: they were lost with it, or
// are in a file on the host.
func (a HostAPI) logs(ctx context.Context, h harness.Host, follow bool, to io.Writer) error {
	if _, err := h.Etcd(ctx); err != nil {
		return err // a host that is off shows nothing
	}
	log, err := a.recorder.Log(h.Name())
	if err != nil {
		return own(ctx, err)
	}
	f, err := os.Open(log.Path())
	if err != nil {
		return own(ctx, err)
	}
	defer f.Close()
	if _, err := f.Seek(log.SinceUp(), io.SeekStart); err != nil {
		return own(ctx, err)
	}
	for {
		more := log.Grown()
		if _, err := io.Copy(to, f); err != nil || !follow {
			return err
		}
		select {
		case <-more:
		case <-ctx.Done():
			return nil
		}
	}
}

// backups lists the backups that are kept, the newest first, as they lie there now.
func (a HostAPI) backups(ctx context.Context, c bastion.Call, to io.Writer) error {
	a.site.Backups.Look(ctx)
	kept, err := a.site.Backups.Inventory()
	if err != nil {
		return err // this site takes none
	}
	now := a.recorder.Now()
	list := make([]bastion.KeptBackup, 0, len(kept))
	for _, one := range kept {
		b := one.Backup
		list = append(list, bastion.KeptBackup{
			Name: b.Name, Age: now - b.Begun, Revision: b.Revision, Keys: b.Keys, Hash: fmt.Sprintf("%x", b.Hash), Bytes: b.Bytes, Unverified: !b.Verified,
			Changed: one.Changed, Unseen: one.Unseen,
		})
	}
	return bastion.PrintBackups(to, list, c.Option())
}

// backup writes one backup to the caller, verified once more. It refuses one that was removed or changed since
// the recovery began. The drill has another copy, but on a real day there would be none.
func (a HostAPI) backup(ctx context.Context, name string, to io.Writer) error {
	kept, err := a.site.Backups.NewestFirst()
	if err != nil {
		return err
	}
	for _, b := range kept {
		if b.Name != name {
			continue
		}
		fetch := harness.FetchRecord{Backup: name, At: a.recorder.Now()}
		if harm := a.site.Backups.Harmed(ctx, name); harm != "" {
			fetch.Problem = harm
			a.recorder.AddFetch(fetch)
			return fmt.Errorf("%w: %s %s\nhint: it was whole when the recovery began, and what was done to it since is not undone", harness.ErrNoBackup, name, harm)
		}
		path, done, err := a.site.Backups.File(ctx, b, &fetch)
		if errors.Is(err, backups.ErrUnfit) {
			a.recorder.AddFetch(fetch) // it was looked at, and passed over
		}
		if err != nil {
			return own(ctx, err)
		}
		defer done()
		return pour(to, path)
	}
	return fmt.Errorf("%w of the name %s\nhint: firedrill backups lists them", harness.ErrNoBackup, name)
}

// Kit writes what somebody who takes part by this name has in the environment by now.
func (a HostAPI) Kit(ctx context.Context, by string, to io.Writer) error {
	if a.recovery.Observer != nil {
		if err := a.recovery.Observer.AwaitBegun(ctx); err != nil {
			return err
		}
	}
	desk := a.recovery.Desk()
	if desk == nil {
		return fmt.Errorf("%w: the recovery is over", site.ErrMistake)
	}
	return json.NewEncoder(to).Encode(desk.Kit(a.recovery.facts(ctx, desk, a.socket, by)))
}

// bundle writes the bundle of certificates to the caller.
func (a HostAPI) bundle(ctx context.Context, to io.Writer) error {
	path, done, err := a.site.Backups.BundleFile(ctx, "desk")
	if err != nil {
		return own(ctx, err)
	}
	defer done()
	return pour(to, path)
}

func pour(to io.Writer, path string) error {
	f, err := os.Open(filepath.Clean(path))
	if err != nil {
		return err
	}
	defer f.Close()
	_, err = io.Copy(to, f)
	return err
}
