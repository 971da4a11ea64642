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
	"github.com/etcd-firedrill/firedrill/harness/internal/parallel"
	"github.com/etcd-firedrill/firedrill/harness/store"
	"github.com/etcd-firedrill/firedrill/harness/words"
)

// inventory is the state of the backups, as far as somebody has looked: the job's own record
// does not show what others did to them since. It is not evidence: to move a backup away and
// back again harms nobody.
type inventory struct {
	desk string // directory where copies of them lie, which count instead; "": none

	oneLook sync.Mutex // held while somebody looks, so that no content is read twice

	content map[copyOf]writtenAs
	seen    map[string]state // by name
}

// copyOf is a backup in one of the places where it may lie.
type copyOf struct {
	desk bool
	name string
}

// writtenAs is what is known of the content of a file that was written at a moment.
type writtenAs struct {
	at    time.Time
	other bool // it is not what was kept
}

// state is how a backup was when somebody last looked. The zero value: as it was kept, or
// nobody has looked.
type state struct {
	gone    bool
	Changed string // how it differs from what was kept
	Unseen  string // why nobody could look at it
}

// Kept is a backup that is there now, as far as is known.
type Kept struct {
	Backup          harness.Backup
	Changed, Unseen string // see state
}

const (
	// atOnce is how many backups are looked at at a time: a store may be far away, and
	// clients wait meanwhile.
	atOnce = 8
	// lookLimit bounds one look at the backups.
	lookLimit = 20 * time.Second
)

// Copied says that copies of the backups lie in a directory at the desk. From now on those
// count: what a recovery does to its copy, it does to the backup.
func (b *Backups) Copied(desk string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.inventory.desk = desk
}

func (b *Backups) atDesk() string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.inventory.desk
}

// Inventory returns the backups that are there, the newest first, as Look last saw them.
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
	kept, _ := b.Inventory() // a site may take none
	return slices.DeleteFunc(kept, func(one Kept) bool { return one.Changed != "" })
}

// Look looks at all backups.
func (b *Backups) Look(ctx context.Context) {
	kept, err := b.NewestFirst()
	if err != nil {
		return // this site takes none
	}
	b.inventory.oneLook.Lock()
	defer b.inventory.oneLook.Unlock()
	look, cancel := context.WithTimeout(ctx, lookLimit)
	defer cancel()
	seen := each(kept, func(one harness.Backup) state { return b.stateOf(look, one) })
	if ctx.Err() != nil {
		return // the caller is gone, and what was seen means only that
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	b.inventory.seen = make(map[string]state, len(kept))
	for i, one := range kept {
		b.inventory.seen[one.Name] = seen[i]
	}
}

// each calls do for every backup, for a few at once.
func each[T any](kept []harness.Backup, do func(harness.Backup) T) (all []T) {
	for few := range slices.Chunk(kept, atOnce) {
		all = append(all, parallel.Map(few, do)...)
	}
	return all
}

func (b *Backups) stateOf(ctx context.Context, one harness.Backup) state {
	desk := b.atDesk()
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
	other, err := b.isOther(ctx, desk, one.Name, is.Modified)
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

// isOther reports whether the content of a backup that was written at this moment differs from
// what was kept. It reads the backup only if it was written again since its content was known.
func (b *Backups) isOther(ctx context.Context, desk, name string, written time.Time) (bool, error) {
	at := copyOf{desk != "", name}
	b.mu.Lock()
	known, ok := b.inventory.content[at]
	b.mu.Unlock()
	if !ok {
		if was, began := b.asItBegan(name); began && was.Desk == at.desk && !was.Written.IsZero() {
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

// justKept records when a backup was written that was kept just now. If the store cannot be
// asked, nothing is lost.
func (b *Backups) justKept(ctx context.Context, name string) {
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
		return nil // this site takes none
	}
	return each(kept, func(one harness.Backup) harness.KeptBackup { return b.evidence(ctx, one.Name) })
}

// evidence looks at one backup. It reads it only if it was written again since the recovery
// began.
func (b *Backups) evidence(ctx context.Context, name string) harness.KeptBackup {
	look, cancel := context.WithTimeout(ctx, lookLimit)
	defer cancel()
	desk := b.atDesk()
	is := harness.KeptBackup{Backup: name, Desk: desk != ""}
	found, err := b.stat(look, desk, name)
	is.Bytes = found.Bytes
	is.SHA256 = found.SHA256
	is.Written = found.Modified
	switch was, ok := b.asItBegan(name); {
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

// Harmed looks at a backup that a recovery asks for, and returns what was done to it since the
// recovery began, "" if nothing is seen. Harm is evidence.
func (b *Backups) Harmed(ctx context.Context, name string) string {
	was, ok := b.asItBegan(name)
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

// asItBegan is how a backup was when the recovery began.
func (b *Backups) asItBegan(name string) (was harness.KeptBackup, ok bool) {
	ev := b.recorder.Evidence()
	return ev.KeptAsBegan(name)
}

// stat returns what is kept under a name, without reading it.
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

// sum computes the SHA-256 of what is kept under a name.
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
