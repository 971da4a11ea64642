package snapshot

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"io"
	"time"

	"github.com/etcd-firedrill/firedrill/fixtures/dataset"
	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
	"github.com/etcd-firedrill/firedrill/harness/snapshot/internal/unwrap"
)

// candidate is a file or an object that may be a snapshot.
type candidate struct {
	name     string // below the folder
	modified time.Time
	bytes    int64
	archived string // why it cannot be read before it is restored, such as its storage class; "": it can

	open   func(context.Context) (io.ReadCloser, error) // its content as a stream, which may be closed early
	source func() (*Source, error)
}

// backup is a candidate, and the results of reading it. They are kept, because each read costs a request.
type backup struct {
	candidate
	unpacking   Unpacking
	series      string    // the name without its date or counter, and without the endings of wrappings
	dated       time.Time // in its name; zero: there is no date
	delta       bool      // of Gardener
	first, last int64     // revisions in a name of Gardener's
	largest     *backup   // of its series

	known   role           // 0: it was not looked into
	facts   *dataset.Facts // nil: it was not read, or cannot be
	problem error          // why it cannot be read

	identified bool // its role is unclear, but it is known to be no snapshot, as a log or a program is
}

// stream passes the content to look, and records an error as the problem of the file.
func (b *backup) stream(ctx context.Context, look func(io.Reader) error) {
	if b.problem == nil {
		var r io.ReadCloser
		if r, b.problem = b.open(ctx); b.problem == nil {
			defer r.Close()
			b.problem = look(r)
		}
	}
}

// read fetches a backup for its facts, and reports whether that succeeded.
func (b *backup) read(ctx context.Context) bool {
	if b.role(ctx) == isBackup && b.facts == nil {
		b.stream(ctx, func(r io.Reader) error {
			s := Source{Bytes: b.bytes, send: func(ctx context.Context, w io.Writer) (time.Time, error) { return b.modified, pour(ctx, w, r) }}
			c, err := s.Fetch(ctx, Options{SkipHashCheck: true, Unpacking: b.unpacking})
			if err != nil {
				return err
			}
			defer c.File.Close()
			if err := dataset.CheckPages(ctx, c.File); err != nil {
				return err
			}
			facts, err := dataset.ExamineFile(c.File)
			if err == nil {
				b.facts = &facts
			}
			return err
		})
	}
	return b.facts != nil
}

// leased reports whether Leases tell the age of the content.
func (b *backup) leased() bool {
	return b.facts != nil && b.facts.Renewed != nil && time.Until(*b.facts.Renewed) < dataset.ClockSkew
}

// unreached reports whether the file cannot be read, although nothing is known against its content.
func (b *backup) unreached() bool { return b.problem != nil && !IsUnfit(b.problem) }

// when returns the date in the name, or else that of the Leases if they were read, or else the time of the file.
func (b *backup) when() time.Time {
	if b.dated.IsZero() && b.leased() {
		return *b.facts.Renewed
	}
	return cmp.Or(b.dated, b.modified)
}

// apart returns the time between the last changes of two files.
func (b *backup) apart(other *backup) time.Duration { return b.modified.Sub(other.modified).Abs() }

// role says whether a file counts as a backup.
type role int

const (
	isBackup  role = iota + 1 // or may be one, and cannot be opened
	isUnclear                 // a failed backup if its series has backups
	isOther
)

// role reads the beginning of the file, once.
func (b *backup) role(ctx context.Context) role {
	if b.known != 0 {
		return b.known
	}
	found := unwrap.Identity{Kind: unwrap.Other}
	if b.bytes != 0 {
		b.stream(ctx, func(r io.Reader) (err error) {
			peeked, o := bufio.NewReader(r), unwrap.Options(b.unpacking)
			if head, _ := peeked.Peek(peeked.Size()); dataset.Format(head) == "" {
				o.DecryptCommand = "" // it would fail for a marker, which would then look encrypted
			}
			found, err = unwrap.Identify(ctx, peeked, o)
			return err
		})
	}
	unopened := b.problem != nil || found.Kind == unwrap.Locked || found.Kind == unwrap.Damaged
	binary := bytes.Contains(found.Head, []byte{0})
	base64 := dataset.Format(found.Head) == "" && !bytes.Contains(found.Head, []byte(" "))
	text := len(found.Head) > 0 && !binary && dataset.Format(found.Head) == "plain"
	large := len(found.Head) >= 4096 // as every database is, and no key or marker
	switch {
	case found.Kind == unwrap.Snapshot:
		b.known = isBackup
	case found.Kind == unwrap.Delta, found.Kind == unwrap.Other && pemOrScript.Match(found.Head):
		b.known = isOther
	case b.encodedAsText(found):
		b.known = isBackup
	case found.Kind == unwrap.Bundle, b.namedAsCompanion(), programOrDocument.Match(found.Head):
		b.known = isUnclear
		readable := !unopened && !binary && found.Opaque == 0
		b.identified = found.Kind == unwrap.Bundle || programOrDocument.Match(found.Head) || readable || b.isSmallCompanion()
	case !unopened && text && !b.namedAsDatabase() && !b.seriesHasBackup(ctx): // such as an inventory with a date
		b.known = isUnclear
	case unopened, large && (binary || base64), b.namedAsBackup(large):
		b.known = isBackup
	default:
		b.known = isUnclear
	}
	return b.known
}

// minDatabase is the size of an empty database: four pages.
const minDatabase = 16 << 10

// isSmallCompanion reports whether a file is smaller than a database, and named like a signature, a key or a log. An ending
// such as .json is not enough, because an encoded backup may have it too.
func (b *backup) isSmallCompanion() bool {
	return b.namedAsCompanion() && !b.namedAsText() && b.bytes < minDatabase
}

// encodedAsText reports whether a file with an ending such as .json may be an encoded backup, and not metadata.
func (b *backup) encodedAsText(found unwrap.Identity) bool {
	if !b.namedAsText() {
		return false
	}
	if unwrap.NamedForSnapshot(b.name) {
		return found.Opaque > 0 || b.unreached() && b.bytes >= minDatabase
	}
	return found.Opaque >= minDatabase
}

// seriesHasBackup reports whether another file of the series is a backup. It looks only at the largest.
func (b *backup) seriesHasBackup(ctx context.Context) bool {
	return b.largest != b && b.largest.role(ctx) == isBackup && !b.largest.unreached()
}

var (
	pemOrScript       = lazyregexp.New(`^#!|(?m)^-----BEGIN [A-Z ]*(CERTIFICATE|KEY|SIGNATURE|SIGNED)`) // but no armored message
	programOrDocument = lazyregexp.New(`^(\x7fELF|SQLite format 3|%PDF-|.PNG)`)                         // a core dump is ELF too
)
