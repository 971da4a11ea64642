package wholefile

import (
	"bytes"
	"errors"
	"io"
	"io/fs"
	"os"

	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// MaxBytes is the size of the largest file that is read into memory.
const MaxBytes = 256 << 20

// ErrTooLarge is wrapped by the error for a file of more than MaxBytes.
var ErrTooLarge = errors.New("the file is too large: the limit is " + words.Bytes(MaxBytes) + ", except for snapshots and archives")

// Read is os.ReadFile with the limit. It reads nothing of a regular file that is too large.
func Read(path string) ([]byte, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	info, err := file.Stat()
	if err != nil {
		return nil, err
	}

	tooLarge := &fs.PathError{Op: "read", Path: path, Err: ErrTooLarge}
	if info.Size() > MaxBytes {
		return nil, tooLarge
	}
	text, err := read(file, info.Size())
	if errors.Is(err, ErrTooLarge) {
		return nil, tooLarge
	}
	return text, err
}

// ReadAll is io.ReadAll with the limit.
func ReadAll(from io.Reader) ([]byte, error) { return read(from, 0) }

// read does not rely on the expected size, because a pipe or a device has none.
func read(from io.Reader, expected int64) ([]byte, error) {
	text := bytes.NewBuffer(make([]byte, 0, expected+bytes.MinRead))
	if _, err := text.ReadFrom(io.LimitReader(from, MaxBytes+1)); err != nil {
		return nil, err
	}
	if text.Len() > MaxBytes {
		return nil, ErrTooLarge
	}
	return text.Bytes(), nil
}
