package manual

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/backups"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/bastion"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

var errUsersJob = hint.Add(fmt.Errorf("%w: the drill takes no backups itself, because cluster.yaml configures your backup job", harness.ErrNoBackup),
	"use the files of that job")

// listBackups prints the backups, newest first, with their current state in the store.
func listBackups(ctx context.Context, r *request) error {
	if r.site.Backups.ByUser() {
		return errUsersJob
	}
	r.site.Backups.Look(ctx)
	kept, err := r.site.Backups.Inventory()
	if err != nil {
		return err // this drill takes no backups
	}
	now := r.recorder.Now()
	files := r.site.Backups.Files()
	list := make([]bastion.KeptBackup, 0, len(kept))
	for _, one := range kept {
		b := one.Backup
		if !r.option && r.site.Runbook == nil { // people see the files; JSON and runbooks depend on the drill's names
			b.Name = files[b.Name]
		}
		if b.Name == "" {
			continue
		}
		list = append(list, bastion.KeptBackup{
			Name: b.Name, Age: now - b.Begun, Revision: b.Revision, Keys: b.Keys, Hash: fmt.Sprintf("%x", b.Hash), Bytes: b.Bytes, Unverified: !b.Verified,
			Changed: one.Changed, Unseen: one.Unseen, Finished: r.site.Backups.KeptTime(b).UTC().Truncate(time.Second),
		})
	}
	return bastion.PrintBackups(r.out, list, r.option)
}

// fetchBackup verifies a backup again, and prints it. It refuses one that was removed or changed since the recovery
// began, because in a real outage there would be no second copy.
func fetchBackup(ctx context.Context, r *request) error {
	if r.site.Backups.ByUser() {
		return errUsersJob
	}
	name := r.args[0]
	kept, err := r.site.Backups.NewestFirst()
	if err != nil {
		return err
	}
	files := r.site.Backups.Files()
	at := slices.IndexFunc(kept, func(b harness.Backup) bool { return b.Name == name || files[b.Name] == name })
	if at < 0 {
		return hint.Add(fmt.Errorf("%w with the name %s", harness.ErrNoBackup, name), "run firedrill backups to list the backups")
	}
	fetch := harness.FetchRecord{Backup: kept[at].Name, At: r.recorder.Now()}
	if harm := r.site.Backups.Harmed(ctx, kept[at].Name); harm != "" {
		fetch.Problem = harm
		r.recorder.AddFetch(fetch)
		return hint.Add(fmt.Errorf("%w: %s %s", harness.ErrNoBackup, name, harm),
			"the backup was intact when the recovery began, and the drill does not undo later changes")
	}
	path, done, err := r.site.Backups.File(ctx, kept[at], &fetch)
	if errors.Is(err, backups.ErrUnfit) {
		r.recorder.AddFetch(fetch) // record that the backup was examined and rejected
	}
	if err != nil {
		return blameHarness(ctx, err)
	}
	defer done()
	return copyFile(r.out, path)
}

// fetchBundle prints the bundle of certificates.
func fetchBundle(ctx context.Context, r *request) error {
	path, done, err := r.site.Backups.BundleFile(ctx, "desk")
	if err != nil {
		return blameHarness(ctx, err)
	}
	defer done()
	return copyFile(r.out, path)
}

func copyFile(to io.Writer, path string) error {
	f, err := os.Open(filepath.Clean(path))
	if err != nil {
		return err
	}
	defer f.Close()
	_, err = io.Copy(to, f)
	return err
}
