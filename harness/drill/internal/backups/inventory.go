package backups

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/backup/store"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// inventory is the last observed state of the stored backups. The job's own record does not show whether they were changed or
// removed later. The inventory is not part of the evidence, because moving a backup away and back again is harmless.
type inventory struct {
	desk string // directory with the operator's copies, which are inspected instead of the store; "": none

	oneLook sync.Mutex // held during Look, so that no backup is read twice

	content map[copyOf]writtenAs
	seen    map[string]state // by name
}

// copyOf identifies one copy of a backup: the operator's if desk is true, and otherwise the one in the store.
type copyOf struct {
	desk bool
	name string
}

// writtenAs caches the result of verifying a file, which is valid while the file has the modification time at.
type writtenAs struct {
	at    time.Time
	other bool // the content differs from the original backup
}

// state is the result of the last inspection of a backup. The zero value means unchanged, or not inspected yet.
type state struct {
	gone    bool
	Changed string // how it differs from the original backup
	Unseen  string // why it could not be inspected
}

// Kept is a stored backup that is not known to have been removed.
type Kept struct {
	Backup          harness.Backup
	Changed, Unseen string // see state
}

const (
	// atOnce is how many backups are inspected concurrently. The store may be remote, and clients are waiting in the meantime.
	atOnce = 8
	// lookLimit is the timeout for one inspection of the backups.
	lookLimit = 20 * time.Second
)

// Copied notes that the operator has copies of the backups in the directory desk. From then on, a change to such a copy counts
// as a change to the backup.
func (b *Backups) Copied(desk string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.inventory.desk = desk
}

func (b *Backups) operatorDir() string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.inventory.desk
}

// Inventory returns the existing backups, newest first, as of the last call of Look.
func (b *Backups) Inventory() ([]Kept, error) {
	kept, err := b.NewestFirst()
	if err != nil {
		return nil, err
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	var all []Kept
	for _, one := range kept {
		if is := b.inventory.seen[one.Name]; !is.gone {
			all = append(all, Kept{one, is.Changed, is.Unseen})
		}
	}
	return all, nil
}

// Unchanged returns the backups that nobody removed or changed, as Look last saw them.
func (b *Backups) Unchanged() []Kept {
	kept, _ := b.Inventory() // the scenario may take no backups
	return slices.DeleteFunc(kept, func(one Kept) bool { return one.Changed != "" })
}

// Look inspects all backups, and updates the inventory.
func (b *Backups) Look(ctx context.Context) {
	kept, err := b.NewestFirst()
	if err != nil {
		return // the scenario takes no backups
	}
	b.inventory.oneLook.Lock()
	defer b.inventory.oneLook.Unlock()
	look, cancel := context.WithTimeout(ctx, lookLimit)
	defer cancel()
	seen := each(kept, func(one harness.Backup) state { return b.stateOf(look, one) })
	if ctx.Err() != nil {
		return // the results only reflect the cancellation
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	b.inventory.seen = make(map[string]state, len(kept))
	for i, one := range kept {
		b.inventory.seen[one.Name] = seen[i]
	}
}

// each calls do for every backup, with at most atOnce concurrent calls.
func each[T any](kept []harness.Backup, do func(harness.Backup) T) (all []T) {
	for few := range slices.Chunk(kept, atOnce) {
		all = append(all, crew.Map(few, do)...)
	}
	return all
}

func (b *Backups) stateOf(ctx context.Context, one harness.Backup) state {
	desk := b.operatorDir()
	is, err := b.stat(ctx, desk, one.Name)
	switch {
	case isGone(err):
		return state{gone: true}
	case err != nil:
		return state{Unseen: words.FirstLine(err.Error())}
	case b.isSpoiled(one):
		return state{}
	case is.Bytes != one.Bytes:
		return state{Changed: fmt.Sprintf("it has %d bytes instead of %d", is.Bytes, one.Bytes)}
	case desk == "" && is.SHA256 == "":
		return state{Changed: "its stored SHA-256 checksum is missing"}
	case desk == "" && is.SHA256 != one.SHA256:
		return state{Changed: "it was overwritten, and has a different SHA-256"}
	}
	other, err := b.contentDiffers(ctx, desk, one.Name, is.Modified)
	switch {
	case isGone(err):
		return state{gone: true}
	case err != nil:
		return state{Unseen: words.FirstLine(err.Error())}
	case other:
		return state{Changed: "it was overwritten with different content"}
	}
	return state{}
}

// contentDiffers reports whether a backup with the given modification time differs from the original. It reads the backup only if that
// time has changed since the content was last known.
func (b *Backups) contentDiffers(ctx context.Context, desk, name string, written time.Time) (bool, error) {
	at := copyOf{desk != "", name}
	b.mu.Lock()
	known, ok := b.inventory.content[at]
	b.mu.Unlock()
	if !ok {
		if was, began := b.stateBeforeRecovery(name); began && was.Desk == at.desk && !was.Written.IsZero() {
			known = writtenAs{at: was.Written}
			ok = true
		}
	}
	switch {
	case !ok:
		known.at = written
	case !known.at.Equal(written):
		damage, err := b.damage(ctx, desk, name)
		if err != nil {
			return false, err
		}
		known = writtenAs{at: written, other: damage != ""}
	}
	b.know(at, known)
	return known.other, nil
}

// noteModTime caches the modification time of a backup that was just stored. An error from the store is harmless, and is ignored.
func (b *Backups) noteModTime(ctx context.Context, name string) {
	if is, err := b.Store.objects.Look(ctx, b.Store.prefix+name); err == nil {
		b.know(copyOf{name: name}, writtenAs{at: is.Modified})
	}
}

func (b *Backups) know(at copyOf, is writtenAs) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.inventory.content == nil {
		b.inventory.content = map[copyOf]writtenAs{}
	}
	b.inventory.content[at] = is
}

// Evidence looks at every backup and returns its state, for the checks.
func (b *Backups) Evidence(ctx context.Context) []harness.KeptBackup {
	kept, err := b.NewestFirst()
	if err != nil {
		return nil // the scenario takes no backups
	}
	return each(kept, func(one harness.Backup) harness.KeptBackup { return b.evidence(ctx, one.Name) })
}

// evidence returns the state of one backup. It reads the content only if the backup was overwritten since the recovery began.
func (b *Backups) evidence(ctx context.Context, name string) harness.KeptBackup {
	look, cancel := context.WithTimeout(ctx, lookLimit)
	defer cancel()
	desk := b.operatorDir()
	is := harness.KeptBackup{Backup: name, Desk: desk != ""}
	found, err := b.stat(look, desk, name)
	is.Bytes = found.Bytes
	is.SHA256 = found.SHA256
	is.Written = found.Modified
	switch was, ok := b.stateBeforeRecovery(name); {
	case !ok || err != nil:
	case is.HarmedSince(was) == "" && !is.Written.Equal(was.Written):
		is.Damage, err = b.damage(ctx, desk, name)
	}
	is.At = b.recorder.Now()
	switch {
	case isGone(err):
		is = harness.KeptBackup{Backup: name, At: is.At, Desk: is.Desk, Missing: true}
	case err != nil:
		is = harness.KeptBackup{Backup: name, At: is.At, Desk: is.Desk, Error: words.FirstLine(err.Error())}
	}
	return is
}

// Harmed describes how a backup that the recovery requests was damaged or removed since the recovery began, and records that in
// the evidence. It returns "" if it finds no harm.
func (b *Backups) Harmed(ctx context.Context, name string) string {
	was, ok := b.stateBeforeRecovery(name)
	if !ok {
		return ""
	}
	is := b.evidence(ctx, name)
	harm := is.HarmedSince(was)
	if harm != "" {
		b.recorder.AddHarmedBackup(is)
	}
	return harm
}

func isGone(err error) bool {
	return errors.Is(err, store.ErrNotFound) || errors.Is(err, fs.ErrNotExist)
}

// stateBeforeRecovery returns the state that a backup had when the recovery began.
func (b *Backups) stateBeforeRecovery(name string) (was harness.KeptBackup, ok bool) {
	ev := b.recorder.Evidence()
	return ev.KeptAsBegan(name)
}

// stat returns the metadata of a backup in the directory desk, or in the store if desk is "".
func (b *Backups) stat(ctx context.Context, desk, name string) (store.Object, error) {
	if desk == "" {
		return b.Store.objects.Look(ctx, b.Store.prefix+name)
	}
	info, err := os.Stat(filepath.Join(desk, name))
	switch {
	case err != nil:
		return store.Object{}, err
	case !info.Mode().IsRegular():
		return store.Object{}, fmt.Errorf("%s is not a file: %w", name, store.ErrNotFound)
	}
	return store.Object{Name: name, Bytes: info.Size(), Modified: info.ModTime()}, nil
}

// damage reads a backup and returns what is wrong with it, "" if nothing is.
func (b *Backups) damage(ctx context.Context, desk, name string) (string, error) {
	kept, err := b.NewestFirst()
	if err != nil {
		return "", err
	}
	at := slices.IndexFunc(kept, func(one harness.Backup) bool { return one.Name == name })
	if at < 0 {
		return "", fmt.Errorf("%s: %w", name, store.ErrNotFound)
	}
	sum, err := b.sum(ctx, desk, name)
	switch {
	case errors.Is(err, store.ErrDamaged), errors.Is(err, store.ErrUnchecked):
		return words.FirstLine(err.Error()), nil
	case err == nil && sum != kept[at].SHA256:
		return fmt.Sprintf("its SHA-256 is %s instead of %s", sum, kept[at].SHA256), nil
	}
	return "", err
}

// sum computes the SHA-256 of a backup's content.
func (b *Backups) sum(ctx context.Context, desk, name string) (string, error) {
	if desk == "" {
		object, err := b.Store.objects.Get(ctx, b.Store.prefix+name, io.Discard)
		return object.SHA256, err
	}
	f, err := os.Open(filepath.Join(desk, name))
	if err != nil {
		return "", err
	}
	defer f.Close()
	sum := sha256.New()
	if _, err := io.Copy(sum, f); err != nil {
		return "", err
	}
	return hex.EncodeToString(sum.Sum(nil)), nil
}
