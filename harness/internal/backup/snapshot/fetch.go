package snapshot

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness/internal/backup/snapshot/internal/scratch"
	"github.com/etcd-firedrill/firedrill/harness/internal/backup/snapshot/internal/unwrap"
	"github.com/etcd-firedrill/firedrill/harness/internal/backup/store"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/dataset"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// Copy is our own copy of a snapshot.
type Copy struct {
	File   *os.File      // a temporary file without a name
	Bytes  int64         // the size of the unpacked snapshot
	SHA256 string        // the checksum of the source file
	Taken  time.Time     // when the source file was last modified, or zero if that is not known
	Packed string        // the layers of the source file, from the outside in, such as "gzip, tar"
	Verify time.Duration // how long unpacking and verification took after the last byte had arrived

	EncryptionConfigs [][]byte // with their secrets; only with Options.KeepEncryptionConfigs
}

// Options control how a snapshot is unpacked and verified.
type Options struct {
	// SkipHashCheck accepts a database without a checksum, such as one from a copy of a data directory.
	SkipHashCheck bool
	Unpacking     Unpacking
	// KeepEncryptionConfigs asks for the files of an archive that look like the encryption configuration of a Kubernetes API server.
	KeepEncryptionConfigs bool
}

// Unpacking says how a backup is decrypted, and how large it may become.
type Unpacking struct {
	AgeIdentity    string // an optional file with age keys
	DecryptCommand string // an optional shell command that decrypts its standard input
	MaxBytes       int64  // the maximum size after unpacking; 0 means dbsize.DefaultMaxUnpacked
}

// IsUnfit reports whether err means that the file is not an intact snapshot. After any other error, the file's state is
// unknown.
func IsUnfit(err error) bool {
	return errors.Is(err, dataset.ErrDamaged) || errors.Is(err, store.ErrDamaged)
}

// HasRoom returns an error if the disk of f has no room for need bytes. It lets callers fail early, because etcd handles a
// full disk badly.
func HasRoom(f *os.File, need int64) error { return scratch.HasRoom(f, need) }

// Fetch copies and unpacks a snapshot, and verifies its checksum. If the snapshot is damaged, the copy has no file.
func (s *Source) Fetch(ctx context.Context, o Options) (Copy, error) {
	c := Copy{Taken: s.Taken, Bytes: max(s.Bytes, 0)}
	file, err := scratch.New()
	if err != nil {
		return c, err
	}

	sending, stop := context.WithCancel(ctx)
	from, to := io.Pipe()
	var sender crew.Crew
	var taken, arrived time.Time
	sender.Go(func() {
		err := io.ErrClosedPipe // in case of a panic
		defer func() { to.CloseWithError(err) }()
		taken, err = s.send(sending, to)
		arrived = time.Now()
	})

	err = (&intake{file: file, Options: o}).receive(ctx, bufio.NewReaderSize(from, dataset.SniffBytes), &c)
	stop()
	from.CloseWithError(context.Canceled)
	sender.Wait()

	c.Taken = cmp.Or(taken, c.Taken)
	if err == nil {
		c.File = file
		c.Verify = time.Since(arrived)
		return c, nil
	}
	if IsUnfit(err) && s.complete != nil {
		err = cmp.Or(s.complete(ctx), err)
	}
	return c, errors.Join(err, file.Close())
}

// File returns the path of a plain snapshot file. That is location itself if it already is such a file. Otherwise File extracts
// the snapshot to path, which the caller must remove.
func File(ctx context.Context, location string, q Query, path string) (_ string, err error) {
	if f, err := os.Open(location); err == nil {
		defer f.Close()
		if head, _ := io.ReadAll(io.LimitReader(f, dataset.SniffBytes)); dataset.Sniff(head, -1) == nil { // Locate reports errors
			return location, nil
		}
	}

	source, err := Locate(ctx, location, q)
	if err != nil {
		return "", err
	}
	defer func() { err = errors.Join(err, source.Close()) }()

	c, err := source.Fetch(ctx, Options{Unpacking: q.Unpacking})
	if err != nil {
		return "", err
	}
	defer func() { err = errors.Join(err, c.File.Close()) }()

	to, err := os.OpenFile(path, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o600)
	if err != nil {
		return "", err
	}
	_, err = io.Copy(to, io.NewSectionReader(c.File, 0, c.Bytes))
	return path, errors.Join(err, to.Close())
}

// intake keeps a copy of a snapshot while it is read, and computes its checksum.
type intake struct {
	file *os.File
	Options

	head []byte // the first dataset.SniffBytes
	size int64
	sum  *dataset.Checksum
}

// receive unpacks and verifies a file, and describes it in c.
func (in *intake) receive(ctx context.Context, from *bufio.Reader, c *Copy) error {
	head, _ := from.Peek(from.Size()) // a pipe returns its error again
	plain := dataset.Sniff(head, -1) == nil
	sum := sha256.New()
	source := io.TeeReader(from, sum)
	if plain { // write hashes the same bytes, so they need not be hashed here
		source = from
	}

	id := unwrap.Extract(ctx, source, unwrap.Options(in.Unpacking), unwrap.Snapshot, in.write)
	c.Packed = strings.Join(id.Layers, ", ")
	c.Bytes = cmp.Or(in.size, c.Bytes)
	if in.KeepEncryptionConfigs {
		c.EncryptionConfigs = id.EncryptionConfigs
	}
	err := id.Problem
	if err == nil {
		err = in.verify()
	}
	if interrupted := err != nil && !IsUnfit(err); interrupted || len(head) == 0 {
		return err
	}

	// A damaged file gets a checksum too, unless much of it is still unread.
	_, end := io.CopyN(io.Discard, source, 1<<20)
	if errors.Is(end, io.EOF) || IsUnfit(end) {
		c.SHA256 = hex.EncodeToString(sum.Sum(nil))
		if plain {
			c.SHA256 = hex.EncodeToString(in.sum.Sum())
		}
	}
	return err
}

// write replaces the content of the copy with r. One MiB is hashed and written while the next is unpacked.
func (in *intake) write(r io.Reader, head []byte) error {
	in.head = head
	in.size = 0
	in.sum = dataset.NewChecksum()
	_, err := in.file.Seek(0, io.SeekStart)
	err = errors.Join(err, in.file.Truncate(0), HasRoom(in.file, dataset.DatabaseBytes(head)))

	var busy crew.Crew
	for next, previous := new(bytes.Buffer), new(bytes.Buffer); ; next, previous = previous, next {
		next.Reset()
		n, readErr := next.ReadFrom(io.LimitReader(r, 1<<20))
		busy.Wait()
		if err != nil { // from preparing the file, or from writing the previous MiB
			return fmt.Errorf("keep a copy of the snapshot in %s: %w", os.TempDir(), err)
		}
		if n == 0 {
			return readErr
		}

		in.size += n
		p := next.Bytes()
		busy.Go(func() { _, _ = in.sum.Write(p) })
		busy.Go(func() { _, err = scratch.Writer{File: in.file}.Write(p) })
	}
}

// verify returns a dataset.ErrDamaged if the copy is not a whole snapshot.
func (in *intake) verify() error {
	if in.SkipHashCheck && in.size%512 == 0 { // whole pages, without a checksum after them
		return dataset.Sniff(in.head, in.size+sha256.Size)
	}
	sum := hint.Add(in.sum.Check(), "use an older backup, and check the disks and network that this backup passed through")
	if err := cmp.Or(dataset.Sniff(in.head, in.size), sum); err != nil {
		return cmp.Or(dataset.Altered(in.head, in.sum.Tail, in.size), err)
	}
	return nil
}
