package site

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
	"github.com/etcd-firedrill/firedrill/harness/internal/diskfull"
	"github.com/etcd-firedrill/firedrill/harness/internal/supervisor"
	"github.com/etcd-firedrill/firedrill/harness/words"
)

// PlaceBackup puts the newest backup at the layout's path, and a few older ones beside it under dated names, on the
// workstation and on the real hosts that are on.
func (s *Site) PlaceBackup(ctx context.Context) error {
	workstation, err := s.Hosts.Workstation(ctx)
	if err != nil || s.Backups.Job.Every == 0 {
		return err
	}
	latest := s.Cluster.Layout.Backup
	machines := append(slices.DeleteFunc(s.Hosts.Present(), func(h harness.Host) bool { return IsOff(ctx, h) }), workstation)
	var older []string
	s.placed = map[string]string{}
	chose, err := s.Backups.BringRecent(ctx, func(one harness.Backup, file string, newest bool) error {
		to, kept := latest, s.Backups.KeptTime(one)
		if !newest {
			to = path.Join(path.Dir(latest), kept.UTC().Format(datedName))
			older = append(older, fmt.Sprintf("%s (%s)", path.Base(to), one.Name))
		}
		s.placed[one.Name] = to
		return errors.Join(parallel.Map(machines, func(h harness.Host) error {
			err := s.place(ctx, h, file, to, kept)
			if err != nil && diskfull.In(strings.ToLower(err.Error())) && FilledByFault(h) {
				s.Recorder.Say(harness.WarningEvent, h.Name(), "it has no %s, because its disk is full", to)
				return nil
			}
			return err
		})...)
	})
	if err != nil {
		return fmt.Errorf("put the backups in %s: %w", path.Dir(latest), err)
	}
	s.Recorder.SayRoutine(harness.BackupEvent, "", "%s on the workstation and the hosts is %s", latest, chose)
	if len(older) > 0 {
		s.Recorder.SayRoutine(harness.BackupEvent, "", "older backups lie beside it: %s", strings.Join(older, ", "))
	}
	return nil
}

// datedName is the name of an older backup, as a layout for time.Format.
const datedName = "snapshot-20060102-150405.db"

// place copies a local file to a machine, as a file of the ssh user.
func (s *Site) place(ctx context.Context, h harness.Host, file, to string, modified time.Time) error {
	user := words.Quote(s.Cluster.Layout.SSHUser)
	if err := supervisor.Run(ctx, h, fmt.Sprintf("test -d %s || install -d -o %s %[1]s", words.Quote(path.Dir(to)), user)); err != nil {
		return err
	}
	if err := s.upload(ctx, h, to, 0o644, file); err != nil {
		return err
	}
	return supervisor.Run(ctx, h, fmt.Sprintf("chown %s %s && touch -d %s %[2]s", user, words.Quote(to), modified.UTC().Format(time.RFC3339Nano)))
}

// InspectPlaced changes the entry of each backup that PlaceBackup has put, if the recovery left no copy of it in that
// directory on the workstation. A runbook may rename a backup there, and clean up those on the hosts.
func (s *Site) InspectPlaced(ctx context.Context, kept []harness.KeptBackup) {
	if len(s.placed) == 0 {
		return
	}
	workstation := s.Hosts.workstation
	sums, err := workstation.Run(ctx, "/usr/bin/find "+words.Quote(path.Dir(s.Cluster.Layout.Backup)+"/")+" -maxdepth 1 -type f -exec sha256sum {} +")
	for i := range kept {
		is := &kept[i]
		switch file, placed := s.placed[is.Backup]; {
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
func (s *Site) TryBackup(ctx context.Context, hosts []harness.Host, serving string) (*harness.Backup, error) {
	_, endpoint := s.Hosts.URLs(serving)
	refused := cmp.Or(parallel.Map(hosts, func(h harness.Host) *harness.Backup {
		m, _ := s.Cluster.Member(h.Name())
		for _, c := range m.Clients {
			switch out, err := h.Run(ctx, fmt.Sprintf("etcdctl --endpoints=%s --cacert=%s --cert=%s --key=%s get health",
				words.Quote(endpoint), words.Quote(cmp.Or(c.CA, ownTLS.CA)), words.Quote(c.ClientCert), words.Quote(c.ClientKey))); {
			case err != nil:
				return &harness.Backup{Host: h.Name()}
			case out.ExitCode != 0:
				return &harness.Backup{Host: h.Name(), Problem: "with the client certificate " + c.ClientCert + ": " + words.LastLine(out.Stderr)}
			}
		}
		return nil
	})...)
	if refused != nil && s.Certificates.TLS != nil {
		return refused, nil
	}
	return s.Backups.Try(ctx, hosts)
}
