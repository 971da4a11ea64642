package snapshot

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"io"
	"path"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/fixtures/dataset"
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

// backup is a candidate, and what is known of it so far. Each look costs a request, so none is repeated.
type backup struct {
	candidate
	unpacking   Unpacking
	series      string    // the name without its date or counter, and without the endings of wrappings
	dated       time.Time // in its name; zero: there is no date
	delta       bool      // of Gardener
	first, last int64     // revisions in a name of Gardener's

	known   role           // 0: it was not looked into
	facts   *dataset.Facts // nil: it was not read
	problem error          // why it cannot be read
}

type role int

const (
	isBackup  role = iota + 1 // or may be one, and cannot be opened
	isUnclear                 // a backup that went wrong if its series has backups
	isOther
)

// pemOrScript matches certificates, keys, signatures and scripts, but no armored message.
var pemOrScript = regexp.MustCompile(`^#!|(?m)^-----BEGIN [A-Z ]*(CERTIFICATE|KEY|SIGNATURE|SIGNED)`)

// role looks into the beginning of the file.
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
	small := len(found.Head) < 4096 // as keys and markers are, and no database is
	switch {
	case b.problem == nil && found.Kind == unwrap.Snapshot:
		b.known = isBackup
	case companion.MatchString(wrappings.ReplaceAllString(b.name, "")), found.Kind == unwrap.Delta, found.Kind == unwrap.Other && pemOrScript.Match(found.Head):
		b.known = isOther
	case found.Kind == unwrap.Bundle:
		b.known = isUnclear
	case b.problem != nil, found.Kind != unwrap.Other, !small && bytes.Contains(found.Head, []byte{0}), b.namedAsBackup(small):
		b.known = isBackup
	default:
		b.known = isUnclear
	}
	return b.known
}

// stream lets look read the file, and keeps an error as its problem.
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
			facts, err := dataset.ExamineFile(c.File)
			b.facts = &facts
			return err
		})
	}
	return b.facts != nil && b.problem == nil
}

// leased reports whether Leases tell the age of the content.
func (b *backup) leased() bool {
	return b.facts.Renewed != nil && time.Until(*b.facts.Renewed) < dataset.ClockSkew
}

// unreached reports whether the file cannot be read, although nothing is known against its content.
func (b *backup) unreached() bool { return b.problem != nil && !IsUnfit(b.problem) }

// when returns the date in the name, or else the time of the file.
func (b *backup) when() time.Time { return cmp.Or(b.dated, b.modified) }

// apart returns the time between the last changes of two files.
func (b *backup) apart(other *backup) time.Duration { return b.modified.Sub(other.modified).Abs() }

// Names only suggest which files to compare, and tell an empty backup from a marker.
var (
	unixTime = regexp.MustCompile(`^(?:.*\D)?(1[4-9]\d{8})(?:\d{3})*(?:\D|$)`)
	calendar = regexp.MustCompile(`^(?:.*\D)?(20\d\d)[-_./]?(0[1-9]|1[0-2])[-_./]?([0-3]\d)(?:[-_./T ]?([0-2]\d)[-_.:]?([0-5]\d)[-_.:]?([0-5]\d)?)?`)
	yearLast = regexp.MustCompile(`(^|\D)[0-3]\d[-_.][0-3]\d[-_.]20\d\d(\D|$)`) // the day or the month may come first
	// See ParseSnapshot in pkg/snapstore of Gardener's etcd-backup-restore.
	gardener = regexp.MustCompile(`(?:^|/)(Full|Incr)-(\d{1,18})-(\d{1,18})-\d+[^/]*$`)

	stamps    = regexp.MustCompile(`(\d\d[-_.]\d\d[-_.]\d\d|\d{4})([-_./:T ]?\d|Z)*|(?i:mon|tues|wednes|thurs|fri|satur|sun)day|Mon|Tue|Wed|Thu|Fri|Sat|Sun`)
	counter   = regexp.MustCompile(`^(.*[-_./])?\d+([-_.][^/]*)?$`)
	wrappings = regexp.MustCompile(`(\.(gz|zip|zst|xz|bz2|lz4|zlib|age|gpg|pgp|asc|enc))+$`)

	backupEnding = regexp.MustCompile(`\.(db|snap|snapshot|backup|tar|tgz)\b`)
	// companion matches what tools and people keep beside backups. The last two are in control/ of kOps.
	companion = regexp.MustCompile(`(?i)(^|/)\.[^./]|(^|[-_./])(md5|sha\d+|(md5|sha\d+|check)?sums?|sig|json|ya?ml|meta|txt|md|sh|(kube)?conf(ig)?|` +
		`(log|out|err|lock|pid|done|ok|success|completed?)([-_.#\d]*)|crt|key|pem|der|p12|etcd-cluster-(created|spec))$`)
)

// readName sets the series, the date and the revisions. It reads a date as UTC, although the zone is not known.
func (b *backup) readName() {
	b.series = stamps.ReplaceAllString(wrappings.ReplaceAllString(b.name, ""), "#")
	if !stamps.MatchString(b.name) {
		b.series = counter.ReplaceAllString(b.series, "$1#$2")
	}
	number := func(digits string) int64 { n, _ := strconv.ParseInt(digits, 10, 64); return n } // 18 at most
	if found := unixTime.FindStringSubmatch(b.name); found != nil {
		b.dated = time.Unix(number(found[1]), 0)
	} else if found := calendar.FindStringSubmatch(b.name); found != nil && !yearLast.MatchString(b.name) {
		b.dated, _ = time.Parse("20060102150405", (strings.Join(found[1:], "") + "000000")[:14])
	}
	if found := gardener.FindStringSubmatch(b.name); found != nil {
		b.delta, b.first, b.last = found[1] == "Incr", number(found[2]), number(found[3])
	}
}

// namedAsBackup reports whether a file has the ending of a backup, or none and a date. A small file with a further
// ending, such as etcd.db.uploaded, is a marker.
func (b *backup) namedAsBackup(small bool) bool {
	name, ending := path.Base(b.name), path.Ext(b.series)
	return backupEnding.MatchString(ending) || !small && backupEnding.MatchString(name) || ending == "" && (wrappings.MatchString(name) || stamps.MatchString(name))
}
