package unwrap

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"filippo.io/age"

	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/dataset"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/dbsize"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// Options are those of snapshot.Unpacking.
type Options struct {
	AgeIdentity, DecryptCommand string
	MaxBytes                    int64
}

// Limits.
const (
	maxLayers  = 8
	maxConfigs = 64
	maxWindow  = 128 << 20 // the largest decompression window: `zstd --long` needs this much, and `xz -9` half
)

var encryptionConfig = lazyregexp.New(`kind["']?\s*:\s*["']?EncryptionConfig`)

// Kind is the type of a file's innermost content.
type Kind int

// The kinds of files.
const (
	Snapshot Kind = iota + 1 // an etcd database, whole or not
	Delta                    // Gardener's changes since a snapshot, whole or not
	Locked                   // encrypted, and there is no key or a wrong one
	Damaged                  // a corrupt or truncated layer, or an archive with an invalid snapshot
	Bundle                   // a whole archive without a snapshot
	Other                    // anything else; see Identity.Head
)

// Identity says what a file is.
type Identity struct {
	Kind    Kind
	Layers  []string // the layers of compression, archiving and encryption, outermost first
	Head    []byte   // the first bytes of the innermost content, dataset.SniffBytes at most
	Opaque  int      // bytes of encrypted or encoded content outside an archive, dataset.SniffBytes at most
	Problem error    // why it is not a snapshot

	// EncryptionConfigs are the small files of an archive that look like the encryption configuration of a Kubernetes API server.
	EncryptionConfigs [][]byte
}

// Identify reads just enough of a file to determine its kind. An error means that the file could not be examined, not that it
// is damaged. Only the Opaque field is set in that case.
func Identify(ctx context.Context, r io.Reader, o Options) (Identity, error) {
	id := Extract(ctx, r, o, Snapshot, nil)
	if id.Problem != nil && !errors.Is(id.Problem, dataset.ErrDamaged) {
		return Identity{Opaque: id.Opaque}, id.Problem
	}
	return id, nil
}

// VerifyDelta returns a dataset.ErrDamaged unless a file is a whole delta: JSON, and then its SHA-256 (Gardener's
// etcd-backup-restore: pkg/snapshot/restorer, readSnapshotContentsFromReadCloser).
func VerifyDelta(ctx context.Context, r io.Reader, o Options) error {
	return Extract(ctx, r, o, Delta, func(r io.Reader, _ []byte) error {
		sum := dataset.NewChecksum()
		if _, err := io.Copy(sum, r); err != nil {
			return err
		}
		return sum.Check()
	}).Problem
}

// Extract passes the content of the kind want to the callback take, and reads every enclosing layer to its end. take is called
// a second time if an archive has a snapshot after the database of a data directory. The result's Problem is a
// dataset.ErrDamaged only if the file itself is damaged.
func Extract(ctx context.Context, r io.Reader, o Options, want Kind, take func(r io.Reader, head []byte) error) Identity {
	o.MaxBytes = cmp.Or(o.MaxBytes, dbsize.DefaultMaxUnpacked)
	keys, err := readKeys(o.AgeIdentity)
	if err != nil {
		return Identity{Problem: err}
	}
	w := &walk{Options: o, ctx: ctx, keys: keys, want: want, take: take}
	id := (&layer{walk: w, r: r}).open()
	id.Opaque = w.opaque
	id.EncryptionConfigs = w.configs
	return id
}

// walk is one pass through a file.
type walk struct {
	Options
	ctx    context.Context
	keys   []age.Identity
	want   Kind
	take   func(io.Reader, []byte) error // nil means the walk ends as soon as the kind is known
	taken  *layer
	opaque int                  // for Identity.Opaque
	bytes  [maxLayers + 1]int64 // read so far, at each depth

	configs [][]byte // for Identity.EncryptionConfigs
}

// layer reads the file itself, or the content inside one level of compression, archiving or encryption.
type layer struct {
	*walk
	r     io.Reader
	outer *layer   // nil means this is the file
	names []string // the formats of the enclosing layers
	entry string   // the name of the archive entry, or "" outside an archive
	ended bool
	err   error // the error that stopped reading
}

// open identifies the layer by its first bytes. It decodes nested layers recursively, and passes the wanted content to l.take.
func (l *layer) open() Identity {
	in := bufio.NewReaderSize(l, dataset.SniffBytes)
	head, _ := in.Peek(dataset.SniffBytes) // l keeps the error
	id := Identity{Kind: Other, Layers: l.names, Head: bytes.Clone(head), Problem: dataset.Sniff(head, -1)}
	switch format := l.wrapping(head); {
	case id.Problem == nil:
		id.Kind = Snapshot
	case format == "delta":
		id.Kind = Delta
	case format == "encrypted":
		id.Kind = Locked
		if dataset.Format(head) == "plain" {
			id.Problem = hint.Add(dataset.Damage("it is encrypted or encoded as text, not an etcd snapshot"), "pass a --decrypt-command that returns the snapshot; a real restore needs that command, too")
		}
	case format == "plain" && l.err != nil:
		return l.failed(l.err)
	case format == "plain":
		if l.entry != "" && len(l.configs) < maxConfigs && encryptionConfig.Match(head) {
			l.configs = append(l.configs, id.Head)
		}
	case len(l.names) == maxLayers:
		return l.failed(hint.Add(fmt.Errorf("unpack the backup: it has more than %d layers of compression, archiving or encryption", maxLayers), hintUnpack))
	default:
		inner := &layer{walk: l.walk, outer: l, names: append(slices.Clip(l.names), format), entry: l.entry}
		id = inner.unpack(format, in)
		if extracted := id.Problem == nil && l.take != nil; extracted || id.Kind == Bundle {
			if _, err := io.Copy(io.Discard, in); err != nil { // a checksum is at the end
				return l.failed(err)
			}
		}
		return id
	}
	if id.Kind == l.want && l.take != nil {
		id.Problem = l.offer(in, id.Head)
	}
	return id
}

// Read counts bytes against the limit, and returns the cause of an error.
func (l *layer) Read(p []byte) (int, error) {
	if l.err == nil {
		l.err = context.Cause(l.ctx)
	}
	if l.err != nil || l.ended {
		return 0, cmp.Or(l.err, io.EOF)
	}
	n, err := l.r.Read(p)
	l.ended = err == io.EOF // an error that wraps io.EOF is not the end
	if err != nil && !l.ended {
		l.err = l.causeOf(err)
	}
	l.bytes[len(l.names)] += int64(n)
	if l.err == nil {
		l.err = l.limit(l.bytes[len(l.names)])
	}
	return n, cmp.Or(l.err, err)
}

func (l *layer) failed(err error) Identity {
	return Identity{Kind: Damaged, Layers: l.names, Problem: err}
}

// limit returns an error if an extracted size exceeds MaxBytes. The outermost file may have any size.
func (l *layer) limit(size int64) error {
	if size <= l.MaxBytes || l.outer == nil {
		return nil
	}
	return hint.Add(fmt.Errorf("unpack the backup: its unpacked size is at least %s, and the limit is %s", words.Bytes(size), words.Bytes(l.MaxBytes)),
		"raise --max-unpacked if that size is expected")
}
