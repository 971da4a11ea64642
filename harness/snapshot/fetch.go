package snapshot

import (
	"archive/zip"
	"compress/gzip"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"hash"
	"io"
	"io/fs"
	"os"
	"time"

	"github.com/klauspost/compress/zstd"

	"github.com/etcd-firedrill/firedrill/fixtures/dataset"
	"github.com/etcd-firedrill/firedrill/harness/hint"
	"github.com/etcd-firedrill/firedrill/harness/store"
)

// Copy is our own copy of a snapshot.
type Copy struct {
	File   *os.File      // has no name
	Bytes  int64         // of the snapshot, unpacked
	SHA256 string        // of the file at its source
	Taken  time.Time     // when that was last modified; zero: nothing tells
	Packed string        // how it is compressed there: "gzip", "zip", "zstd" or ""
	Verify time.Duration // what unpacking it and its checksum took
}

// Options say what is accepted.
type Options struct {
	// SkipHashCheck takes a database without a checksum, as a copy of a data directory has none.
	SkipHashCheck bool
	Unpacking     Unpacking
}

// Unpacking says how a backup is decrypted, and how large it may become.
type Unpacking struct {
	AgeIdentity    string // a file with keys of age; "": none
	DecryptCommand string // a shell command that turns its standard input into the plain backup; "": none
	MaxBytes       int64  // after unpacking; 0: DefaultMaxBytes
}

// DefaultMaxBytes is four times the largest quota that etcd recommends.
const DefaultMaxBytes = 32 << 30

// IsUnfit reports whether an error says that the file is not a whole snapshot. Any other error says nothing about it.
func IsUnfit(err error) bool {
	return errors.Is(err, dataset.ErrDamaged) || errors.Is(err, store.ErrDamaged)
}

// Fetch copies a snapshot, unpacks it, and compares it with its checksum. If it is unfit, the copy has no file.
func (s *Source) Fetch(ctx context.Context, o Options) (c Copy, err error) {
	c = Copy{Taken: s.Taken, Bytes: max(s.Bytes, 0)}
	raw, err := newIntake(s.Bytes, o)
	if err != nil {
		return c, err
	}
	taken, err := s.send(ctx, raw)
	if !taken.IsZero() {
		c.Taken = taken
	}
	if raw.size > 0 && raw.bad == nil && (err == nil || IsUnfit(err)) {
		c.Bytes, c.SHA256 = raw.size, raw.sum()
	}
	begun, in := time.Now(), raw
	if err == nil && raw.packing != "" {
		c.Packed = string(raw.packing)
		in, err = raw.unpack(ctx, o)
		c.Bytes = in.size
	}
	if err == nil {
		err = in.verify()
	}
	if err == nil {
		c.File, c.Verify = in.file, time.Since(begun)
		return c, nil
	}
	if IsUnfit(err) && s.complete != nil {
		if changes := s.complete(ctx); changes != nil {
			err = changes
		}
	}
	return c, errors.Join(err, in.file.Close())
}

// File returns the path of a snapshot as a plain file: the user's own, if it is one, or else a copy at path, which the
// caller removes.
func File(ctx context.Context, location string, q Query, path string) (_ string, err error) {
	if head, err := headOf(location); err == nil && packedBy(head) == "" {
		return location, nil
	}
	source, err := Locate(ctx, location, q)
	if err != nil {
		return "", err
	}
	defer func() { err = errors.Join(err, source.Close()) }()
	c, err := source.Fetch(ctx, Options{})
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

// intake keeps a copy of a snapshot while it is read, and computes its checksums.
type intake struct {
	file   *os.File
	expect int64 // bytes, as the source lists them; negative: not known
	Options

	head    []byte // the first dataset.SniffBytes
	packing packing
	bad     error // what the file is instead of a snapshot
	size    int64
	hash    hash.Hash // of all but the last bytes
	last    []byte    // sha256.Size bytes at most: a snapshot ends with its checksum
}

func newIntake(expect int64, o Options) (*intake, error) {
	file, err := scratchFile()
	if err != nil {
		return nil, err
	}
	if err := HasRoom(file, expect); err != nil {
		return nil, errors.Join(fmt.Errorf("%w (in %s)", err, os.TempDir()), file.Close())
	}
	return &intake{file: file, expect: expect, Options: o, hash: sha256.New()}, nil
}

// Write returns a dataset.ErrDamaged for a file that does not begin as a snapshot.
func (in *intake) Write(p []byte) (int, error) {
	if missing := dataset.SniffBytes - len(in.head); missing > 0 && len(p) > 0 {
		in.head = append(in.head, p[:min(len(p), missing)]...)
		in.packing = packedBy(in.head)
		if len(in.head) == dataset.SniffBytes && in.packing == "" {
			if in.bad = in.sniff(in.expect); in.bad != nil {
				return 0, in.bad
			}
		}
	}
	in.last = append(in.last, p...)
	if extra := len(in.last) - sha256.Size; extra > 0 {
		_, _ = in.hash.Write(in.last[:extra]) // never fails
		in.last = append(in.last[:0], in.last[extra:]...)
	}
	n, err := in.file.Write(p)
	in.size += int64(n)
	if err != nil {
		err = hint.Add(fmt.Errorf("keep a copy of the snapshot: %w", err), "set TMPDIR to another directory")
	}
	return n, err
}

// bare reports whether this is a database without a checksum, and may be.
func (in *intake) bare(size int64) bool { return in.SkipHashCheck && size%512 == 0 }

func (in *intake) sniff(size int64) error {
	if size > 0 && in.bare(size) {
		size += sha256.Size
	}
	return dataset.Sniff(in.head, size)
}

// verify returns a dataset.ErrDamaged if the file is not a whole snapshot.
func (in *intake) verify() error {
	if err := in.sniff(in.size); err != nil || in.bare(in.size) {
		return err
	}
	if string(in.hash.Sum(nil)) != string(in.last) {
		return hint.Add(dataset.Damage("it is damaged: the checksum at its end is not that of its content"), "take an older backup, and check the disk or the network that this one passed through")
	}
	return nil
}

// sum returns the SHA-256 of the whole file.
func (in *intake) sum() string {
	whole, err := in.hash.(hash.Cloner).Clone()
	if err != nil {
		return ""
	}
	_, _ = whole.Write(in.last)
	return hex.EncodeToString(whole.Sum(nil))
}

// unpack returns the intake of what a compressed file holds, in place of that file.
func (in *intake) unpack(ctx context.Context, o Options) (*intake, error) {
	packed, bytes, err := in.open()
	if err != nil {
		return in, err
	}
	defer packed.Close()
	inside, err := newIntake(bytes, o)
	if err != nil {
		return in, err
	}
	if err = pour(ctx, inside, decoder{packed}); errors.Is(err, errCorrupt) {
		err = hint.Add(dataset.Damage(fmt.Sprintf("it is damaged: as a %s file it cannot be unpacked to its end", in.packing)), "was it copied while it was still being written? take an older backup")
	}
	return inside, errors.Join(err, in.file.Close())
}

// errCorrupt is the error of a compressed file that cannot be unpacked.
var errCorrupt = errors.New("corrupt")

// decoder marks what is wrong with a compressed file. Its other errors are of reading our own copy of it.
type decoder struct{ io.Reader }

func (d decoder) Read(p []byte) (int, error) {
	n, err := d.Reader.Read(p)
	if disk := (*fs.PathError)(nil); err != nil && !errors.Is(err, io.EOF) && !errors.As(err, &disk) {
		err = fmt.Errorf("%w: %w", errCorrupt, err)
	}
	return n, err
}

// open returns what a compressed file holds, and how many bytes that has, as far as the file says.
func (in *intake) open() (io.ReadCloser, int64, error) {
	whole := io.NewSectionReader(in.file, 0, in.size)
	switch in.packing {
	case gzipped:
		var last [4]byte // the size modulo 4 GiB
		if _, err := in.file.ReadAt(last[:], max(0, in.size-4)); err != nil {
			return nil, 0, err
		}
		r, err := gzip.NewReader(whole)
		if err != nil {
			return nil, 0, hint.Add(dataset.Damage("it is damaged: it begins as a gzip file, but is not a valid one"), "take an older backup")
		}
		return r, int64(binary.LittleEndian.Uint32(last[:])), nil
	case zstandard:
		r, err := zstd.NewReader(whole)
		if err != nil {
			return nil, 0, err
		}
		return r.IOReadCloser(), -1, nil
	}
	all, err := zip.NewReader(in.file, in.size)
	if err != nil {
		return nil, 0, hint.Add(dataset.Damage("it is damaged or truncated: it begins as a zip archive, but its end is missing"), "was it copied while it was still being written? take an older backup")
	}
	return snapshotIn(all.File)
}

// snapshotIn opens the only file of a zip archive, or the one that is a snapshot: RKE adds the cluster's state file.
func snapshotIn(all []*zip.File) (io.ReadCloser, int64, error) {
	for _, f := range all {
		r, err := f.Open()
		if err != nil {
			return nil, 0, hint.Add(dataset.Damage(fmt.Sprintf("it is a zip archive that cannot be unpacked: %v", err)), "unpack it first, and rehearse the snapshot in it")
		}
		if len(all) > 1 {
			head, _ := io.ReadAll(io.LimitReader(r, dataset.SniffBytes)) // an error comes again when it is unpacked
			if err := r.Close(); err != nil || !isSnapshot(head) {
				continue
			}
			if r, err = f.Open(); err != nil {
				return nil, 0, err
			}
		}
		return r, int64(f.UncompressedSize64), nil
	}
	return nil, 0, hint.Add(dataset.Damage(fmt.Sprintf("it is a zip archive of %d files, and none of them is an etcd snapshot", len(all))), "see what the backup job puts into it")
}
