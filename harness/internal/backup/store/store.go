package store

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"path"
	"path/filepath"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness/internal/system/files"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// Store is a place where objects are kept under names.
//
// A name is a relative, slash-separated path such as "nightly/backup-001.db". It must be valid UTF-8 without control
// characters, be at most 700 bytes long, and not end in ".sha256". No element may begin with a dot or exceed 200 bytes. A Store
// ignores files and keys with other names; a Bucket lists them.
//
// Errors name the operation, the store and the object, and say what to do. They wrap
// ErrNotFound, ErrDamaged or ErrUnavailable if callers may act on that, and the error
// of ctx if that ended.
type Store interface {
	// Put stores the first size bytes of content and their SHA-256, replacing any object with that name. After an error nothing
	// is stored, except that an S3 server whose response was lost (ErrUnavailable, or ctx is done) may have stored the complete
	// object. Put returns ErrDamaged if content is empty or shorter than size.
	Put(ctx context.Context, name string, size int64, content io.ReaderAt) (Object, error)

	// Get writes an object to w and verifies it. After an error, w has received bytes
	// that may be wrong. Most callers want Fetch.
	Get(ctx context.Context, name string, w io.Writer) (Object, error)

	// Look describes an object without reading it. The SHA-256 is the one with which it
	// was put, "" if there was none. A missing object is ErrNotFound.
	Look(ctx context.Context, name string) (Object, error)

	// List returns the objects sorted by name, without their SHA-256. It omits unfinished uploads.
	List(ctx context.Context) ([]Object, error)

	// Remove removes an object. It returns ErrNotFound if the object is missing. An object without firedrill's checksum belongs
	// to another tool, so Remove leaves it and returns ErrUnchecked. After any other error the object may or may not exist. An
	// S3 bucket with versioning keeps the removed version.
	Remove(ctx context.Context, name string) error

	// String is the store's location, without credentials.
	String() string

	// Close closes connections and files. No operation may be running.
	Close() error
}

// Object is what a store keeps under a name.
type Object struct {
	Name     string // from a Bucket: the full key, which need not be a valid name
	Bytes    int64
	SHA256   string // in hex; empty in listings; see also Store.Look
	Modified time.Time
	// Checked reports whether the SHA-256 was stored with the object. It is false in
	// lists, and for objects that a Bucket returned without one.
	Checked bool
	Tier    string // in lists of S3: the storage class, or "" if an archived object has a restored copy
}

func byName(a, b Object) int { return strings.Compare(a.Name, b.Name) }

// Callers tell these apart by errors.Is.
var (
	// ErrNotFound: there is no such object, bucket or directory.
	ErrNotFound = errors.New("not found")
	// ErrDamaged: an object, or what was sent, is empty or has another length or
	// SHA-256 than it should. Trying again does not help.
	ErrDamaged = errors.New("damaged")
	// ErrUnavailable: the server could not be reached, or its answer ended early.
	ErrUnavailable = errors.New("unavailable")
	// ErrUnchecked: the object lacks firedrill's checksum, because another tool stored it.
	ErrUnchecked = errors.New("missing checksum")
)

// Options configure access to an S3 location.
type Options struct {
	// Endpoint is the URL of an S3 server, such as http://127.0.0.1:7070; without
	// a scheme it is https. Empty: that of the AWS variables or the profile, or Amazon's.
	Endpoint string
	// Credentials for the S3 server. If they are zero, they come from the AWS variables or
	// the profile, in the order of the package comment. If they are given, the profile is not used at all.
	Credentials Credentials
}

// DrillPrefix begins the names of the directories, or parts of keys, in which drills keep
// their backups in a user's store. They hold synthetic data, so a search for the backups
// of a cluster skips them.
const DrillPrefix = "firedrill-drill-"

// Open opens the store at a location: s3://BUCKET[/PREFIX], a directory's path,
// or file:///PATH. It makes the directory if its parent exists. A bucket must exist, and is
// listed, so that wrong credentials show at once.
func Open(ctx context.Context, location string, o Options) (Store, error) {
	scheme, rest, ok := strings.Cut(location, "://")
	switch {
	case location == "":
		return nil, hint.Add(errors.New("open store: no location given"), "specify a directory, or s3://BUCKET/PREFIX")
	case !ok, scheme == "file":
		if o.Endpoint != "" {
			return nil, hint.Add(errors.New("open store: a directory cannot be combined with an S3 endpoint"),
				"specify s3://BUCKET/PREFIX, or omit the endpoint")
		}
		if ok {
			location = rest
		}
		if !filepath.IsAbs(location) && ok {
			return nil, hint.Add(errors.New("open store: a file URL needs three slashes"), "use file:///PATH, or only the directory's path")
		}
		return openDirectory(location)
	case scheme == "s3":
		return openBucket(ctx, rest, o)
	}
	// The location is not repeated, because it may hold a password.
	return nil, hint.Add(errors.New("open store: the location is neither a directory nor an s3:// URL"),
		"specify a directory or s3://BUCKET/PREFIX; servers other than Amazon S3 also require an S3 endpoint")
}

const (
	sumSuffix = ".sha256"
	maxWord   = 200 // bytes; leaves room for the prefix and suffixes of temporary files
	maxName   = 700 // bytes; S3 allows 1,024 including the prefix
	chunk     = 256 << 10
)

// checkName says what is wrong with a name.
func checkName(name string) error {
	switch {
	case name == "":
		return errors.New("the name is empty")
	case len(name) > maxName:
		return fmt.Errorf("the name is longer than %d bytes", maxName)
	case !printable(name):
		return errors.New("the name contains a control character, or is not UTF-8")
	case path.IsAbs(name):
		return errors.New("the name is an absolute path")
	case strings.HasSuffix(name, sumSuffix):
		return errors.New("the name ends in " + sumSuffix + ", which is reserved for checksum files")
	}
	for word := range strings.SplitSeq(name, "/") {
		if word == "" || word[0] == '.' || len(word) > maxWord {
			return fmt.Errorf("%q in the name is empty, begins with a dot, or is longer than %d bytes", word, maxWord)
		}
	}
	return nil
}

// attempt names an operation and its target, for use in error messages.
type attempt struct{ doing, on string }

// on validates an object's name, and returns the attempt for that object in the store at place.
func on(doing, place, name string) (attempt, error) {
	if err := checkName(name); err != nil {
		return attempt{}, attempt{doing + " an object in", place}.failed(err)
	}
	return attempt{doing, place + "/" + name}, nil
}

func (a attempt) failed(err error) error { return fmt.Errorf("%s %s: %w", a.doing, a.on, err) }

func (a attempt) damaged(format string, args ...any) error {
	return fmt.Errorf("%s %s: %w: %s", a.doing, a.on, ErrDamaged, fmt.Sprintf(format, args...))
}

const hintDamaged = "use an older backup, or take a new one; the object was not changed"

// whole verifies a downloaded object against the size and checksum that were stored with it.
func (a attempt) whole(o Object, bytes int64, sum string) error {
	switch {
	case o.Bytes == 0:
		return hint.Add(a.damaged("it is empty"), hintDamaged)
	case bytes >= 0 && o.Bytes != bytes:
		return hint.Add(a.damaged("it has %d of %d bytes", o.Bytes, bytes), hintDamaged)
	case sum != "" && o.SHA256 != sum:
		return hint.Add(a.damaged("its SHA-256 is %s, but was %s when it was stored", o.SHA256, sum), hintDamaged)
	}
	return nil
}

// foreign returns the ErrUnchecked with which Remove refuses to delete another tool's object.
func (a attempt) foreign() error {
	return hint.Add(fmt.Errorf("%s %s: %w: no SHA-256 was stored with the object, so firedrill did not create it and will not remove it",
		a.doing, a.on, ErrUnchecked),
		"remove the object with the tool that created it")
}

func (a attempt) unchecked() error {
	return hint.Add(fmt.Errorf("%s %s: %w: no SHA-256 was stored with the object, so its integrity cannot be verified", a.doing, a.on, ErrUnchecked),
		"store it with firedrill")
}

// sumOf returns the SHA-256 of the content to upload.
func (a attempt) sumOf(ctx context.Context, size int64, content io.ReaderAt) (string, error) {
	if size <= 0 {
		return "", hint.Add(a.damaged("it is empty, so it was not stored"), "take the backup again")
	}
	return a.copy(ctx, io.Discard, size, content)
}

// copy copies size bytes of content to w and returns their SHA-256.
func (a attempt) copy(ctx context.Context, w io.Writer, size int64, content io.ReaderAt) (string, error) {
	sum := sha256.New()
	n, err := pump(ctx, io.MultiWriter(w, sum), io.NewSectionReader(content, 0, size))
	if err != nil {
		return "", a.failed(err)
	}
	if n != size {
		return "", a.damaged("it ended after %d of %d bytes", n, size)
	}
	return hex.EncodeToString(sum.Sum(nil)), nil
}

// readError marks an error of a copy's source, as opposed to its destination.
type readError struct{ error }

func (e readError) Unwrap() error { return e.error }

// pump is like io.Copy, but stops when ctx is done.
func pump(ctx context.Context, to io.Writer, from io.Reader) (n int64, err error) {
	buffer := make([]byte, chunk)
	for {
		if err := ctx.Err(); err != nil {
			return n, err
		}
		got, end := from.Read(buffer)
		if _, err := to.Write(buffer[:got]); err != nil {
			return n, err
		}
		n += int64(got)
		if errors.Is(end, io.EOF) {
			return n, nil
		}
		if end != nil {
			return n, readError{end}
		}
	}
}

// Fetch downloads an object to path with mode 0600. It replaces any existing file only once the object is verified and synced.
func Fetch(ctx context.Context, s Store, name, path string) (Object, error) {
	var o Object
	err := files.Replace(path, 0o600, func(w io.Writer) (err error) {
		o, err = s.Get(ctx, name, w)
		return err
	})
	if err != nil {
		return Object{}, err
	}
	return o, nil
}
