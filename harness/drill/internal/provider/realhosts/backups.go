package realhosts

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/parallel"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/internal/diskfull"
	"github.com/etcd-firedrill/firedrill/harness/internal/supervisor"
	"github.com/etcd-firedrill/firedrill/harness/words"
)

// placeBackups puts the newest backup at the layout's path, and a few older ones beside it under dated names, on the
// workstation and on the real hosts that are on.
func (p *Provider) placeBackups(ctx context.Context) error {
	workstation, err := p.Workstation(ctx)
	if err != nil || p.site.Backups.Job.Every == 0 {
		return err
	}
	latest := p.layout.Backup
	machines := append(slices.DeleteFunc(p.site.Hosts.Present(), func(h harness.Host) bool { return site.IsOff(ctx, h) }), workstation)
	var older []string
	p.placed = map[string]string{}
	chose, err := p.site.Backups.BringRecent(ctx, func(one harness.Backup, file string, newest bool) error {
		to, kept := latest, p.site.Backups.KeptTime(one)
		if !newest {
			to = path.Join(path.Dir(latest), kept.UTC().Format(datedName))
			older = append(older, fmt.Sprintf("%s (%s)", path.Base(to), one.Name))
		}
		p.placed[one.Name] = to
		return errors.Join(parallel.Map(machines, func(h harness.Host) error {
			err := p.placeFile(ctx, h, file, to, kept)
			if err != nil && diskfull.In(strings.ToLower(err.Error())) && site.FilledByFault(h) {
				p.site.Recorder.Say(harness.WarningEvent, h.Name(), "it has no %s, because its disk is full", to)
				return nil
			}
			return err
		})...)
	})
	if err != nil {
		return fmt.Errorf("put the backups in %s: %w", path.Dir(latest), err)
	}
	p.site.Recorder.SayRoutine(harness.BackupEvent, "", "%s on the workstation and the hosts is %s", latest, chose)
	if len(older) > 0 {
		p.site.Recorder.SayRoutine(harness.BackupEvent, "", "older backups lie beside it: %s", strings.Join(older, ", "))
	}
	return nil
}

// datedName is the name of an older backup, as a layout for time.Format.
const datedName = "snapshot-20060102-150405.db"

// placeFile copies a local file to a machine, as a file of the ssh user.
func (p *Provider) placeFile(ctx context.Context, h harness.Host, file, to string, modified time.Time) error {
	user := words.Quote(p.layout.SSHUser)
	if err := supervisor.Run(ctx, h, fmt.Sprintf("test -d %s || install -d -o %s %[1]s", words.Quote(path.Dir(to)), user)); err != nil {
		return err
	}
	if err := p.site.Upload(ctx, h, to, 0o644, file); err != nil {
		return err
	}
	return supervisor.Run(ctx, h, fmt.Sprintf("chown %s %s && touch -d %s %[2]s", user, words.Quote(to), modified.UTC().Format(time.RFC3339Nano)))
}

// SpoilCopies runs the command on the workstation and on the hosts that are on. A host whose disk is full may lack the file.
func (p *Provider) SpoilCopies(ctx context.Context, _ harness.Backup, command string) (string, error) {
	return p.layout.Backup, errors.Join(parallel.Map(append(p.site.Hosts.PoweredOn(ctx), p.workstation), func(h harness.Host) error {
		return supervisor.Run(ctx, h, command+" "+words.Quote(p.layout.Backup))
	})...)
}

// InspectCopies changes the entry of each backup that placeBackups has put, if the recovery left no copy of it in that
// directory on the workstation. A runbook may rename a backup there, and clean up those on the hosts.
func (p *Provider) InspectCopies(ctx context.Context, kept []harness.KeptBackup) {
	if len(p.placed) == 0 {
		return
	}
	workstation := p.workstation
	sums, err := workstation.Run(ctx, "/usr/bin/find "+words.Quote(path.Dir(p.layout.Backup)+"/")+" -maxdepth 1 -type f -exec sha256sum {} +")
	for i := range kept {
		is := &kept[i]
		switch file, placed := p.placed[is.Backup]; {
		case !placed:
		case err != nil:
			is.Error = err.Error()
		case strings.Contains(sums.Stdout, is.SHA256):
		case strings.Contains(sums.Stdout, file+"\n"):
			is.Damage = file + " on " + workstation.Name() + " has another content"
		default:
			is.Missing = true
		}
	}
}

// TryBackup runs the backup job once more. On real hosts that job has a certificate of ours, and the user's job may have
// any that the layout names. So the member on serving must first accept each of those, from every host.
func (p *Provider) TryBackup(ctx context.Context, hosts []harness.Host, serving string) (*harness.Backup, error) {
	_, endpoint := p.site.Hosts.URLs(serving)
	refused := cmp.Or(parallel.Map(hosts, func(h harness.Host) *harness.Backup {
		m := p.layoutOf(h.Name())
		for _, c := range m.Clients {
			switch out, err := h.Run(ctx, fmt.Sprintf("etcdctl --dial-timeout=5s --endpoints=%s --cacert=%s --cert=%s --key=%s%s get health",
				words.Quote(endpoint), words.Quote(cmp.Or(c.CA, ownTLS.CA)), words.Quote(c.ClientCert), words.Quote(c.ClientKey), p.loginFlag())); {
			case err != nil:
				return &harness.Backup{Host: h.Name()}
			case out.ExitCode != 0:
				return &harness.Backup{Host: h.Name(), Problem: "with the client certificate " + c.ClientCert + ": " + words.LastLine(out.Stderr)}
			}
		}
		return nil
	})...)
	if refused != nil && p.site.Certificates.TLS != nil {
		return refused, nil
	}
	return p.site.Backups.Try(ctx, hosts)
}
