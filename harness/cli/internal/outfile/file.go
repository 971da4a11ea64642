package outfile

import (
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"syscall"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wholefile"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// File is an output file. Links are followed.
type File struct {
	Name string // prefix for errors: the flag, such as "--html"
	Path string // a local path or s3://BUCKET/PATH; if empty, nothing is written
}

// Check returns an error if the file cannot or must not be written.
func (f File) Check() error {
	switch {
	case f.Path == "":
		return nil
	case harness.InS3(f.Path):
		if err := checkObject(f.Path); err != nil {
			return f.named(err)
		}
		return f.named(probeBucket(f.Path))
	}
	t, err := f.replaceable()
	if err == nil && t.open == nil {
		_, err = modeOfNew(t.path)
	}
	if errors.Is(err, syscall.ENOSPC) || errors.Is(err, syscall.EDQUOT) { // the run must still be recorded, and the file cleared
		return nil
	}
	return hint.Default(f.named(err), "the directory must exist and be writable")
}

func (f File) replaceable() (target, error) {
	t, err := locate(f.Path)
	if err == nil && t.info != nil {
		err = checkReplaceable(f.Path, t.path)
	}
	return t, err
}

// Read returns the content of an object or a regular file, or nil if there is none.
func (f File) Read() ([]byte, error) {
	if harness.InS3(f.Path) {
		text, err := readObject(f.Path, math.MaxInt)
		return text, f.named(err)
	}
	if f.Path == "" {
		return nil, nil
	}
	t, err := locate(f.Path)
	if err != nil || t.info == nil {
		return nil, f.named(err)
	}
	text, err := wholefile.Read(t.path)
	return text, f.named(err)
}

// Clear discards an earlier output. A local file stays as an empty one, so that it keeps its mode.
func (f File) Clear() error {
	switch {
	case f.Path == "":
		return nil
	case harness.InS3(f.Path):
		return f.Write(writerOf(""))
	}
	t, err := f.replaceable()
	if err == nil && t.info != nil && t.info.Size() > 0 && t.write(writerOf("")) != nil {
		err = os.Truncate(t.path, 0) // this works on a full disk, but also empties the file's other hard links
	}
	return f.named(err)
}

// Write replaces the file. If that fails, it leaves no earlier output.
func (f File) Write(write func(io.Writer) error) error {
	switch {
	case f.Path == "":
		return nil
	case harness.InS3(f.Path):
		if err := checkObject(f.Path); err != nil {
			return f.named(err)
		}
		return f.named(writeObject(f.Path, write))
	}
	t, err := f.replaceable() // again, because hours may have passed
	if err != nil {
		return f.named(err)
	}
	if err := t.write(write); err != nil {
		return errors.Join(f.named(err), f.Clear())
	}
	return nil
}

// Edit replaces a file of the user's with what change makes of its text.
func (f File) Edit(change func(text string) (string, error)) error {
	old, err := f.Read()
	if err != nil {
		return err
	}
	text, err := change(string(old))
	if err != nil {
		return f.named(err)
	}
	if harness.InS3(f.Path) {
		return f.named(writeObject(f.Path, writerOf(text)))
	}
	t, err := locate(f.Path)
	if err == nil {
		err = t.write(writerOf(text))
	}
	return f.named(err)
}

func writerOf(text string) func(io.Writer) error {
	return func(w io.Writer) error {
		_, err := io.WriteString(w, text)
		return err
	}
}

func (f File) named(err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%s: %w", f.Name, err)
}
