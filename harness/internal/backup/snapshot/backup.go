package snapshot

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"io"
	"time"

	"github.com/etcd-firedrill/firedrill/harness/internal/backup/snapshot/internal/unwrap"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/dataset"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// candidate is a file or an object that may be a snapshot.
type candidate struct {
	name     string // relative to the folder
	modified time.Time
	bytes    int64
	archived string // why the file must be restored before it can be read, such as its storage class, or ""

	open   func(context.Context) (io.ReadCloser, error) // its content as a stream, which may be closed early
	source func() (*Source, error)
}

// backup is a candidate together with the results of reading it, which are cached because each read costs a request. Files
// whose names differ only in a date or counter form a series.
type backup struct {
	candidate
	unpacking   Unpacking
	series      string    // the name without its date or counter, and without extensions such as .gz and .age
	cluster     string    // the folder and the cluster ID of an archive of the starter job, or ""
	dated       time.Time // the date in the name, or zero
	delta       bool      // the file is one of Gardener's delta snapshots
	first, last int64     // the revisions in the name of one of Gardener's snapshots
	largest     *backup   // the largest file of the series

	known   role           // the result of role, or 0 before its first call
	facts   *dataset.Facts // nil if the file was not read, or cannot be read
	problem error          // why it cannot be read

	identified bool // the role is unclear, but the file is certainly not a snapshot: for example, a log or a program
}

// stream passes the content to consume, and records an error as the file's problem. It does nothing if there is one already.
func (b *backup) stream(ctx context.Context, consume func(io.Reader) error) {
	if b.problem != nil {
		return
	}

	r, err := b.open(ctx)
	if err != nil {
		b.problem = err
		return
	}
	defer r.Close()
	b.problem = consume(r)
}

// read reports whether the facts of a backup are available. The first call downloads and examines the file.
func (b *backup) read(ctx context.Context) bool {
	if b.role(ctx) == isBackup && b.facts == nil {
		b.stream(ctx, func(r io.Reader) error {
			s := Source{Bytes: b.bytes, send: func(ctx context.Context, w io.Writer) (time.Time, error) { return b.modified, copyAll(ctx, w, r) }}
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

// hasLeaseTime reports whether Kubernetes Leases in the backup show the age of its content.
func (b *backup) hasLeaseTime() bool {
	return b.facts != nil && b.facts.Renewed != nil && time.Until(*b.facts.Renewed) < dataset.ClockSkew
}

// isInaccessible reports whether the file cannot be read, for a reason that says nothing about its content.
func (b *backup) isInaccessible() bool { return b.problem != nil && !IsUnfit(b.problem) }

// takenAt estimates when the backup was taken: from the date in its name, else from the last renewal of its Kubernetes Leases
// if they were read, else from its modification time.
func (b *backup) takenAt() time.Time {
	if b.dated.IsZero() && b.hasLeaseTime() {
		return *b.facts.Renewed
	}
	return cmp.Or(b.dated, b.modified)
}

// timeApart returns the time between the last changes of two files.
func (b *backup) timeApart(other *backup) time.Duration { return b.modified.Sub(other.modified).Abs() }

// role says whether a file counts as a backup.
type role int

const (
	isBackup  role = iota + 1 // a backup, or a file that may be one and cannot be opened
	isUnclear                 // counts as a failed backup if its series has backups
	isOther                   // never counts as a backup
)

// role classifies the file by its name and its first bytes. Only the first call reads the file.
func (b *backup) role(ctx context.Context) role {
	if b.known != 0 {
		return b.known
	}

	found := b.identify(ctx)
	unopened := b.problem != nil || found.Kind == unwrap.Locked || found.Kind == unwrap.Damaged
	binary := bytes.Contains(found.Head, []byte{0})
	base64 := dataset.Format(found.Head) == "" && !bytes.Contains(found.Head, []byte(" "))
	text := len(found.Head) > 0 && !binary && dataset.Format(found.Head) == "plain"
	readableText := !unopened && text
	large := len(found.Head) >= 4096 // every database is this large, unlike key files and marker files
	hasOtherFormat := found.Kind == unwrap.Bundle || programOrDocument.Match(found.Head)

	switch {
	case found.Kind == unwrap.Snapshot:
		// etcd.db or etcd.db.gz with a database in it, even a truncated one.
		b.known = isBackup
	case found.Kind == unwrap.Delta, found.Kind == unwrap.Other && pemOrScript.Match(found.Head):
		// delta.gz, a delta of Gardener under another name; the certificate ca.crt; or the script backup.sh.
		b.known = isOther
	case b.encodedAsText(found):
		// etcd.db.json, a backup that SOPS has encrypted.
		b.known = isBackup
	case hasOtherFormat, b.namedAsCompanion():
		// pki.tar without a snapshot in it, the program etcdctl, or backup.log.
		b.known = isUnclear
		readable := !unopened && !binary && found.Opaque == 0
		b.identified = hasOtherFormat || readable || b.isSmallCompanion()
	case readableText && !b.namedAsDatabase() && !b.seriesHasBackup(ctx):
		// nodes-2020-06-10, an inventory that has a date like a backup.
		b.known = isUnclear
	case unopened:
		// etcd.db.age without its key, or an etcd.db that this user may not read.
		b.known = isBackup
	case large && (binary || base64):
		// etcd.bin, a backup in a format that is not known here.
		b.known = isBackup
	case b.namedAsBackup(large):
		// An etcd.db that a failed job left empty, or with an error message in it.
		b.known = isBackup
	default:
		// etcd.db.uploaded, an empty marker.
		b.known = isUnclear
	}
	return b.known
}

// identify reads as much of the file as is needed to tell its kind.
func (b *backup) identify(ctx context.Context) unwrap.Identity {
	found := unwrap.Identity{Kind: unwrap.Other}
	if b.bytes == 0 {
		return found
	}

	b.stream(ctx, func(r io.Reader) (err error) {
		peeked := bufio.NewReader(r)
		options := unwrap.Options(b.unpacking)
		if head, _ := peeked.Peek(peeked.Size()); dataset.Format(head) == "" {
			options.DecryptCommand = "" // it would fail on a marker file, which would then look encrypted
		}
		found, err = unwrap.Identify(ctx, peeked, options)
		return err
	})
	return found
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
		return found.Opaque > 0 || (b.isInaccessible() && b.bytes >= minDatabase)
	}
	return found.Opaque >= minDatabase
}

// seriesHasBackup reports whether another file of the series is a backup. It looks only at the largest.
func (b *backup) seriesHasBackup(ctx context.Context) bool {
	return b.largest != b && b.largest.role(ctx) == isBackup && !b.largest.isInaccessible()
}

var (
	pemOrScript       = lazyregexp.New(`^#!|(?m)^-----BEGIN [A-Z ]*(CERTIFICATE|KEY|SIGNATURE|SIGNED)`) // but no armored message
	programOrDocument = lazyregexp.New(`^(\x7fELF|SQLite format 3|%PDF-|.PNG)`)                         // a core dump is ELF too
)
