// Package unwrap finds the snapshot in a compressed, archived or encrypted file, as a stream in constant memory.
// It knows wrappings by their content. ../../formats.md lists them.
package unwrap

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"io"
	"slices"

	"filippo.io/age"

	"github.com/etcd-firedrill/firedrill/fixtures/dataset"
	"github.com/etcd-firedrill/firedrill/harness/hint"
)

// Options say how a backup is decrypted, and how large it may become. snapshot.Unpacking describes them.
type Options struct {
	AgeIdentity, DecryptCommand string
	MaxBytes                    int64
}

// DefaultMaxBytes applies if Options.MaxBytes is 0.
const DefaultMaxBytes = 32 << 30

// Kind is what a file holds.
type Kind int

// The kinds of files.
const (
	Snapshot Kind = iota + 1 // an etcd database, whole or not
	Delta                    // Gardener's changes since a snapshot, whole or not
	Locked                   // encrypted, and there is no key or a wrong one
	Damaged                  // a wrapping that cannot be opened or ends early, or an archive whose snapshot is none
	Bundle                   // a whole archive without a snapshot
	Other                    // anything else; Head tells what
)

// Identity says what a file is.
type Identity struct {
	Kind    Kind
	Layers  []string // its wrappings, from the outside in
	Head    []byte   // the first bytes of the innermost content, dataset.SniffBytes at most
	Problem error    // why it is not a snapshot or a delta
}

// Identify reads as much of a file as is needed to tell what it is. An error says nothing about the file.
func Identify(ctx context.Context, r io.Reader, o Options) (Identity, error) {
	id := (&walk{ctx: ctx, Options: o}).run(r, -1)
	if id.Problem != nil && id.Kind != Locked && !errors.Is(id.Problem, dataset.ErrDamaged) {
		return Identity{}, id.Problem
	}
	return id, nil
}

// Extract gives the database in a file to take, and reads every wrapping to its end. size is the file's, and least is
// what the database is declared to have; both may be unknown, and then negative or 0. take is called again if a
// snapshot follows the database of a data directory. The error is a dataset.ErrDamaged if the file is at fault.
func Extract(ctx context.Context, r io.Reader, size int64, o Options, take func(r io.Reader, head []byte, least int64) error) (layers []string, err error) {
	id := (&walk{ctx: ctx, Options: o, want: Snapshot, take: take}).run(r, size)
	return id.Layers, id.Problem
}

// VerifyDelta returns a dataset.ErrDamaged unless a file is a whole delta: JSON, and then its SHA-256 (Gardener's
// etcd-backup-restore: pkg/snapshot/restorer, readSnapshotContentsFromReadCloser).
func VerifyDelta(ctx context.Context, r io.Reader, o Options) error {
	return (&walk{ctx: ctx, Options: o, want: Delta, take: func(r io.Reader, _ []byte, _ int64) error {
		sum := dataset.NewChecksum()
		if _, err := io.Copy(sum, r); err != nil {
			return err
		}
		return sum.Check()
	}}).run(r, -1).Problem
}

func isDelta(head []byte) bool { return bytes.HasPrefix(head, []byte(`[{"etcdEvent"`)) }

// maxLayers is how deeply wrappings may be nested.
const maxLayers = 8

// walk is one pass through a file.
type walk struct {
	ctx context.Context
	Options
	want Kind                                 // what take gets
	take func(io.Reader, []byte, int64) error // nil: the walk ends as soon as the kind is known

	keys  []age.Identity
	bytes [maxLayers + 1]int64 // read so far, at each depth
	taken *stream
}

func (w *walk) run(r io.Reader, size int64) Identity {
	w.MaxBytes = cmp.Or(w.MaxBytes, DefaultMaxBytes)
	if err := w.readKeys(); err != nil {
		return Identity{Problem: err}
	}
	return w.open(w.newStream(&layer{r: r, size: size}))
}

// open returns the identity of a stream. Its Problem may be any error.
func (w *walk) open(in *stream) Identity {
	head, _ := in.Peek(in.Size()) // the error stays in the layer
	id := Identity{Kind: Other, Layers: in.names, Head: bytes.Clone(head), Problem: dataset.Sniff(head, -1)}
	switch {
	case id.Problem == nil:
		id.Kind, id.Problem = Snapshot, w.offer(Snapshot, in, id.Head)
		return id
	case isDelta(head) && in.entry == "":
		id.Kind, id.Problem = Delta, w.offer(Delta, in, id.Head)
		return id
	}
	format := w.wrapping(in, head)
	switch {
	case format == "plain" && in.failure() != nil:
		return in.failed(in.failure())
	case format == "plain":
		return id
	case format == "encrypted":
		id.Kind = Locked
		return id
	case len(in.names) == maxLayers:
		return in.failed(hint.Add(errors.New("unpack the backup: it has more than 8 wrappings"), "unpack it first, and rehearse what comes out"))
	}
	out := &layer{outer: in.layer, names: append(slices.Clip(in.names), format), entry: in.entry}
	id = w.unpack(format, in, out)
	// A wrapping's checksum is at its end.
	if id.Kind == Bundle || id.Problem == nil && w.take != nil {
		if _, err := io.Copy(io.Discard, in); err != nil {
			id.Kind, id.Problem = in.failed(err).Kind, err
		}
	}
	return id
}

// offer gives content to take, if it is wanted.
func (w *walk) offer(kind Kind, in *stream, head []byte) error {
	switch {
	case w.take == nil:
		return nil
	case kind != w.want:
		return hint.Add(dataset.Damage(map[Kind]string{Delta: "it is a delta of Gardener, not a full snapshot", Snapshot: "it is a snapshot, not a delta"}[kind]), "name the folder of the backups")
	case w.taken != nil && ofDataDirectory(in.entry) && !ofDataDirectory(w.taken.entry):
		return nil
	case w.taken != nil && ofDataDirectory(in.entry) == ofDataDirectory(w.taken.entry):
		return errSeveral(w.taken.entry, in.entry)
	}
	least := max(in.size, dataset.DatabaseBytes(head))
	if least > w.MaxBytes {
		return w.tooLarge(least)
	}
	w.taken = in
	return w.take(in, head, least)
}
