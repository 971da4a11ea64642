package files

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"hash"
	"io"
	"os"
)

// ErrAltered is wrapped by the error of Record.Intact if the file's content differs from what was written.
var ErrAltered = errors.New("it was altered while it was being written")

// Record is a file that is written from its beginning to its end. It keeps a checksum of
// what was written, so that Intact notices if the file was altered, replaced or removed
// meanwhile. It is not safe for concurrent use.
type Record struct {
	file *os.File
	sum  hash.Hash
	size int64
}

// Begin creates the file of a Record with mode 0600. It fails if the file exists.
func Begin(path string) (*Record, error) {
	f, err := os.OpenFile(path, os.O_CREATE|os.O_EXCL|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return nil, err
	}
	return &Record{file: f, sum: sha256.New()}, nil
}

// Name returns the path that was passed to Begin.
func (r *Record) Name() string { return r.file.Name() }

// Size is how many bytes were written.
func (r *Record) Size() int64 { return r.size }

// Write appends p to the file without buffering.
func (r *Record) Write(p []byte) (int, error) {
	n, err := r.file.Write(p)
	r.sum.Write(p[:n])
	r.size += int64(n)
	return n, err
}

// Sync returns once all that was written is on the disk.
func (r *Record) Sync() error { return r.file.Sync() }

// Close closes the file.
func (r *Record) Close() error { return r.file.Close() }

// Intact reopens the file by name, and returns an error if its content differs from what was written so far. It can be called
// before or after Close.
func (r *Record) Intact() error {
	f, err := os.Open(r.Name())
	if err != nil {
		return fmt.Errorf("%s: %w: %w", r.Name(), ErrAltered, err)
	}
	defer f.Close() // it was only read
	found := sha256.New()
	switch n, err := io.Copy(found, f); {
	case err != nil:
		return fmt.Errorf("cannot verify the content of %s: %w", r.Name(), err)
	case n != r.size:
		return fmt.Errorf("%s: %w: %d bytes were written, but the file has %d", r.Name(), ErrAltered, r.size, n)
	case !bytes.Equal(found.Sum(nil), r.sum.Sum(nil)):
		return fmt.Errorf("%s: %w: the size is unchanged, but the content differs", r.Name(), ErrAltered)
	}
	return nil
}
