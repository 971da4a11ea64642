package snapshot

import (
	"bytes"
	"compress/flate"
	"compress/gzip"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"path"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/klauspost/compress/zstd"

	"github.com/etcd-firedrill/firedrill/fixtures/dataset"
	"github.com/etcd-firedrill/firedrill/harness/hint"
	"github.com/etcd-firedrill/firedrill/harness/words"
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

// chooseFrom returns the backup that the query asks for. The error is a None if there is no backup. place names the
// folder in errors.
func chooseFrom(ctx context.Context, place string, all []candidate, q Query) (*Source, error) {
	all = slices.DeleteFunc(all, func(c candidate) bool { return aside(c.name) })
	newest, passedOver, err := choose(ctx, all, q.Random)
	if err != nil {
		return nil, fmt.Errorf("look for the newest snapshot in %s: %w", place, err)
	}
	if newest == nil {
		return nil, noneIn(place, passedOver)
	}
	s, err := newest.source()
	if err != nil {
		return nil, err
	}
	s.Object, s.Among, s.PassedOver = newest.name, len(all), passedOver
	return s, nil
}

func (c candidate) head(ctx context.Context) ([]byte, error) {
	if c.archived != "" {
		return nil, fmt.Errorf("it is archived: %s", c.archived)
	}
	if c.bytes == 0 {
		return nil, nil
	}
	r, err := c.open(ctx)
	if err != nil {
		return nil, err
	}
	defer r.Close()
	return io.ReadAll(io.LimitReader(r, dataset.SniffBytes))
}

// mostRead is how many files are looked into before a folder is refused.
const mostRead = 1000

// dataDirectory matches files of a member's data directory, and the folder that it is in. Kubespray copies one to each
// snapshot, and where no snapshot was taken, the database in it may be all that there is.
var dataDirectory = regexp.MustCompile(`^(.*/)?member/(snap|wal)/`)

// choose returns the newest snapshot, and the names of newer files that are something else. Of files with the same
// time it takes the last by name. With random it returns any of the snapshots. It returns nil if there is none.
func choose(ctx context.Context, all []candidate, random bool) (newest *candidate, passedOver []string, err error) {
	slices.SortFunc(all, func(a, b candidate) int {
		if n := b.modified.Compare(a.modified); n != 0 {
			return n
		}
		return strings.Compare(b.name, a.name)
	})
	if random {
		rand.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
	}
	copiesLast(all)
	for i := range all {
		if i == mostRead {
			return nil, nil, hint.Add(fmt.Errorf("the %d newest files are not etcd snapshots", mostRead), "name the file, or the beginning of its name: 'PATH*'")
		}
		head, err := all[i].head(ctx)
		if err != nil {
			return nil, nil, fmt.Errorf("look into %s: %w", all[i].name, err)
		}
		switch {
		case isSnapshot(head):
			// A newer file with such a name is a backup that went wrong.
			for j := range passedOver {
				if !random && alike(passedOver[j], all[i].name) {
					return &all[j], passedOver[:j], nil
				}
			}
			return &all[i], passedOver, nil
		case !isOther(all[i].name, head):
			return &all[i], passedOver, nil
		}
		passedOver = append(passedOver, all[i].name)
	}
	return nil, passedOver, nil
}

// copiesLast moves data directories behind everything else if other files lie beside them. One that is alone stays where
// it is, because the snapshot that belongs to it may have failed.
func copiesLast(all []candidate) {
	accompanied := map[string]bool{} // folders
	for _, c := range all {
		if !dataDirectory.MatchString(c.name) {
			accompanied[c.name[:strings.LastIndex(c.name, "/")+1]] = true
		}
	}
	last := func(c candidate) int {
		if in := dataDirectory.FindStringSubmatch(c.name); in != nil && accompanied[in[1]] {
			return 1
		}
		return 0
	}
	slices.SortStableFunc(all, func(a, b candidate) int { return last(a) - last(b) })
}

func isSnapshot(head []byte) bool { return dataset.Sniff(unpackedHead(head), -1) == nil }

// unpackedHead returns the beginning of what a compressed file holds, and any other as it is.
func unpackedHead(head []byte) []byte {
	var r io.Reader
	switch packedBy(head) {
	case gzipped:
		unzip, err := gzip.NewReader(bytes.NewReader(head))
		if err != nil {
			return head
		}
		r = unzip
	case zipped:
		const fixed = 30 // bytes of a local file header before the name and the extra field
		if len(head) < fixed {
			return head
		}
		begins := fixed + int(binary.LittleEndian.Uint16(head[26:])) + int(binary.LittleEndian.Uint16(head[28:]))
		r = bytes.NewReader(head[min(begins, len(head)):])
		if binary.LittleEndian.Uint16(head[8:]) == 8 { // deflated
			r = flate.NewReader(r)
		}
	case zstandard:
		unzip, err := zstd.NewReader(bytes.NewReader(head), zstd.WithDecoderConcurrency(1))
		if err != nil {
			return head
		}
		defer unzip.Close()
		r = unzip
	default:
		return head
	}
	inside, _ := io.ReadAll(io.LimitReader(r, dataset.SniffBytes)) // the head ends in the middle
	return inside
}

// isOther reports whether a file is known to be something else than a backup. A message of a backup job that failed
// may be in the place of a backup, so text counts as something else only by its name, and so does a JSON object beside
// backups that have no ending.
func isOther(name string, head []byte) bool {
	inside, hidden := unpackedHead(head), strings.Contains("/"+name, "/.")
	if dataDirectory.MatchString(name) {
		return path.Base(name) != "db"
	}
	return beside[path.Ext(name)] || beside[path.Base(name)] || isTar(inside) || isJSON(inside) && (path.Ext(name) != "" || hidden || bytes.HasPrefix(inside, []byte("["))) || checksums.Match(inside)
}

// beside are endings and names of files that tools and people keep beside backups.
var beside = map[string]bool{
	".md5": true, ".sha1": true, ".sha256": true, ".sha512": true, ".sum": true, ".asc": true, ".sig": true,
	".json": true, ".yaml": true, ".yml": true, ".meta": true, ".log": true, ".txt": true, ".md": true, ".sh": true,
	"etcd-cluster-created": true, "etcd-cluster-spec": true, // of kOps, in control/
}

var checksums = regexp.MustCompile(`^(SHA\d+ \(|[0-9a-f]{8,128}[ \r\n])`)

func isTar(head []byte) bool { return len(head) > 262 && string(head[257:262]) == "ustar" }

func isJSON(head []byte) bool {
	head = bytes.TrimLeft(head, " \t\r\n")
	return len(head) > 1 && (head[0] == '{' || head[0] == '[') && bytes.IndexByte(head, '"') > 0
}

var (
	digits      = regexp.MustCompile(`[0-9]+`)
	compression = regexp.MustCompile(`\.(gz|zip|zst)$`)
)

// alike reports whether two names are of the same kind of file: they have the same ending, or differ only in
// numbers.
func alike(a, b string) bool {
	a, b = compression.ReplaceAllString(a, ""), compression.ReplaceAllString(b, "")
	if ext := path.Ext(a); ext != "" && !digits.MatchString(ext) && ext == path.Ext(b) {
		return true
	}
	return digits.ReplaceAllString(a, "#") == digits.ReplaceAllString(b, "#")
}

// packing is how a file is compressed.
type packing string

const (
	gzipped   packing = "gzip"
	zipped    packing = "zip"
	zstandard packing = "zstd"
)

func packedBy(head []byte) packing {
	switch {
	case bytes.HasPrefix(head, []byte("\x1f\x8b")):
		return gzipped
	case bytes.HasPrefix(head, []byte("PK\x03\x04")):
		return zipped
	case bytes.HasPrefix(head, []byte("\x28\xb5\x2f\xfd")):
		return zstandard
	}
	return ""
}

// None is returned by Locate for a place that holds no snapshot. A backup job that died leaves that.
type None struct{ hinted error }

func (n *None) Error() string { return n.hinted.Error() }
func (n *None) Unwrap() error { return n.hinted }

func noneIn(place string, passedOver []string) error {
	what := "no backup in " + place
	if strings.Contains(place, "://") {
		what = "no backup under " + place
	}
	if len(passedOver) > 0 {
		what += "; files that are not snapshots: " + Names(passedOver)
	}
	return &None{hint.Add(errors.New(what), "see whether the backup job runs, and where it writes")}
}

// Names lists some of the names.
func Names(all []string) string { return words.Few(all, 5, len(all)) }

// IsNone reports whether there is no snapshot at a place that could be looked into.
func IsNone(err error) bool {
	var none *None
	return errors.As(err, &none)
}
