package debianhosts

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"os"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/provider/backupfiles"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/dbsize"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/livecluster"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/diskspace"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/supervisor"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// placedBackups is the backupSource of a cluster without a job of its own: copies of the drill's backups.
type placedBackups struct {
	provider *Provider
	paths    map[string]string // by the backup's name
	prepared []harness.Host    // the machines that got the only backup before the fault
}

// machines returns the machines that have copies. The workstation reaches those in a bucket.
func (b *placedBackups) machines(ctx context.Context) []harness.Host {
	p := b.provider
	if harness.InS3(p.layout.Backup) {
		return []harness.Host{p.workstation}
	}
	hosts := slices.DeleteFunc(p.site.Hosts.PoweredOn(ctx), func(h harness.Host) bool { return p.layout.ComesBackEmpty(h.Name()) })
	return append(hosts, p.workstation)
}

// prepare puts the only backup on the machines that will survive the fault.
func (b *placedBackups) prepare(ctx context.Context, one harness.Backup) error {
	p := b.provider
	if _, err := p.Workstation(ctx); err != nil {
		return err
	}
	file, done, err := p.site.Backups.File(ctx, one, &harness.FetchRecord{})
	if err != nil {
		return err
	}
	defer done()

	machines := slices.DeleteFunc(b.machines(ctx), func(h harness.Host) bool { return slices.Contains(p.layout.Lost, h.Name()) })
	err = crew.Do(machines, func(h harness.Host) error { return p.placeBackup(ctx, h, one, file, p.layout.Backup) })
	if err != nil {
		return fmt.Errorf("copy the backup to %s: %w", p.layout.Backup, err)
	}
	b.prepared = machines
	return nil
}

// BeforeRecovery puts the newest backup at the layout's path, and a few older ones beside it under dated names.
func (b *placedBackups) BeforeRecovery(ctx context.Context, r site.Recovery) error {
	p := b.provider
	if !r.Manual {
		return nil
	}
	if _, err := p.Workstation(ctx); err != nil || p.site.Backups.Job.Every == 0 {
		return err
	}
	latest := p.layout.Backup
	dir := p.layout.BackupLocations()[0]
	machines := b.machines(ctx)
	var older []string
	b.paths = map[string]string{}
	chose, err := p.site.Backups.BringRecent(ctx, func(one harness.Backup, file string, newest bool) error {
		to := latest
		if !newest && p.site.Backups.Placement.OnlyLatest {
			return nil // a bucket would date it later than the newest
		}
		if !newest {
			to = dir + p.site.Backups.DatedFile(one)
			older = append(older, fmt.Sprintf("%s (%s)", path.Base(to), one.Name))
		}
		b.paths[one.Name] = to
		p.site.Backups.SetFile(one.Name, path.Base(to))
		return crew.Do(machines, func(h harness.Host) error {
			if slices.Contains(b.prepared, h) {
				return nil
			}
			err := p.placeBackup(ctx, h, one, file, to)
			if err != nil && diskspace.IsFullIn(strings.ToLower(err.Error())) && site.FilledByFault(h) {
				p.site.Recorder.Say(harness.WarningEvent, h.Name(), "%s was not copied to this host, because its disk is full", to)
				return nil
			}
			return err
		})
	})
	if err != nil {
		return fmt.Errorf("cannot copy the backups to %s: %w", dir, err)
	}
	p.site.Recorder.SetBackupHosts(livecluster.Names(machines))
	p.site.Recorder.SayRoutine(harness.BackupEvent, "", "%s is %s", latest, chose)
	if len(older) > 0 {
		p.site.Recorder.SayRoutine(harness.BackupEvent, "", "older backups in the same directory: %s", strings.Join(older, ", "))
	}
	return nil
}

// placeBackup copies a backup to a machine. It syncs a large one, so that the recovery does not share the disk with that write.
func (p *Provider) placeBackup(ctx context.Context, h harness.Host, one harness.Backup, file, to string) error {
	err := p.placeFile(ctx, h, file, to, p.site.Backups.KeptTime(one))
	if err != nil || harness.InS3(to) || !dbsize.IsLarge(one.Bytes) {
		return err
	}
	if err := supervisor.Run(ctx, h, "/bin/sync "+words.Quote(to)); err != nil {
		return err
	}
	return backupfiles.RememberSum(ctx, h, to, one.SHA256)
}

// placeFile copies a local file to a machine, as a file of the ssh user, or into a bucket.
func (p *Provider) placeFile(ctx context.Context, h harness.Host, file, to string, modified time.Time) error {
	if harness.InS3(to) {
		content, err := os.Open(file)
		if err != nil {
			return err
		}
		defer content.Close()
		return backupfiles.Write(ctx, h, to, content)
	}
	user := words.Quote(p.layout.SSHUser)
	if err := supervisor.Run(ctx, h, fmt.Sprintf("test -d %s || install -d -o %s %[1]s", words.Quote(path.Dir(to)), user)); err != nil {
		return err
	}
	if err := p.site.Upload(ctx, h, to, 0o644, file); err != nil {
		return err
	}
	return supervisor.Run(ctx, h, fmt.Sprintf("chown %s %s && touch -d %s %[2]s", user, words.Quote(to), modified.UTC().Format(time.RFC3339Nano)))
}

// SpoilCopies spoils the file at the layout's path.
func (b *placedBackups) SpoilCopies(ctx context.Context, newest harness.Backup, how harness.Complication) (string, int64, error) {
	latest := b.provider.layout.Backup
	return latest, newest.Bytes, onEach(ctx, b.machines(ctx), func(ctx context.Context, h harness.Host) error {
		return backupfiles.Spoil(ctx, h, latest, newest.Bytes, how)
	})
}

// InspectCopies marks a backup as damaged or missing if the workstation's backup directory no longer has an intact copy. A
// runbook is allowed to rename a backup there, and to delete the copies on the hosts.
func (b *placedBackups) InspectCopies(ctx context.Context, kept []harness.KeptBackup) {
	if len(b.paths) == 0 {
		return
	}
	workstation := b.provider.workstation
	sums, err := backupfiles.List(ctx, workstation, b.provider.layout.BackupLocations()[0], 1, "")
	for i := range kept {
		is := &kept[i]
		switch file, placed := b.paths[is.Backup]; {
		case !placed:
		case err != nil:
			is.Error = err.Error()
		case is.SHA256 == "" || slices.Contains(slices.Collect(maps.Values(sums)), is.SHA256):
		case sums[file] != "":
			is.Damage = file + " on " + workstation.Name() + " has different content"
		default:
			is.Missing = true
		}
	}
}

// TryBackup runs the drill's backup job once more. That job uses the drill's certificate, but a production job could use any
// client certificate in the layout. TryBackup therefore first checks, from every host, that the member on the host serving
// accepts each of them.
func (b *placedBackups) TryBackup(ctx context.Context, hosts []harness.Host, serving string) (*harness.Backup, error) {
	p := b.provider
	_, endpoint := p.site.Hosts.URLs(serving)
	refused := cmp.Or(crew.Map(hosts, func(h harness.Host) *harness.Backup {
		m := p.layoutOf(h.Name())
		for _, c := range m.ToolClients() {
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
