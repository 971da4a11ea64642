package unwrap

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"

	"github.com/dustin/go-humanize"
	"github.com/klauspost/compress/zstd"
	"github.com/mikelolasagasti/xz"

	"github.com/etcd-firedrill/firedrill/fixtures/dataset"
	"github.com/etcd-firedrill/firedrill/harness/hint"
)

// layer is the file, or the content of a wrapping. It counts bytes against the limit, and finds the cause of errors.
type layer struct {
	r     io.Reader
	w     *walk
	outer *layer   // nil: this is the file
	names []string // of the wrappings around it
	entry string   // its name in an archive; "": it is in none
	size  int64    // as declared; 0 or less: not known
	err   error    // the first
}

// stream is a layer whose beginning can be looked at.
type stream struct {
	*bufio.Reader
	*layer
}

func (w *walk) newStream(l *layer) *stream {
	l.w = w
	buffer := int64(dataset.SniffBytes)
	if l.size > 0 {
		buffer = min(buffer, l.size+1) // an archive may have many small files
	}
	return &stream{bufio.NewReaderSize(readerFunc(l.read), int(buffer)), l}
}

type readerFunc func([]byte) (int, error)

func (f readerFunc) Read(p []byte) (int, error) { return f(p) }

func (l *layer) read(p []byte) (n int, err error) {
	if l.err == nil {
		l.err = context.Cause(l.w.ctx)
	}
	if l.err != nil {
		return 0, l.err
	}
	n, l.err = l.r.Read(p)
	total := &l.w.bytes[len(l.names)]
	if *total += int64(n); *total > l.w.MaxBytes {
		l.err = l.w.tooLarge(*total)
	} else if l.failure() != nil {
		l.err = l.blame(l.err)
	}
	return n, l.err
}

// failure returns the error that ended the layer early, if any.
func (l *layer) failure() error {
	if l.err == io.EOF { //nolint:errorlint // an error that wraps io.EOF is not the end
		return nil
	}
	return l.err
}

// blame returns the cause of a decoder's error. Only what is left after all other causes is damage.
func (l *layer) blame(err error) error {
	switch {
	case l.outer == nil:
		return err
	case l.outer.failure() != nil:
		return l.outer.failure()
	case errors.As(err, new(*hint.Error)), errors.As(err, new(*fs.PathError)):
		return err
	case errors.Is(err, xz.ErrMemlimit), errors.Is(err, zstd.ErrWindowSizeExceeded), errors.Is(err, zstd.ErrDecoderSizeExceeded):
		return hint.Add(fmt.Errorf("unpack the backup: it was compressed with a window of more than %d MiB", maxWindow>>20), "unpack it first, and rehearse what comes out")
	}
	what := fmt.Sprintf("it is damaged or truncated: its %s wrapping cannot be unpacked to its end (%v)", l.names[len(l.names)-1], err)
	return hint.Add(dataset.Damage(what), "was it copied while it was still being written? take an older backup")
}

// failed returns the identity of a layer that cannot be read.
func (l *layer) failed(err error) Identity {
	if errors.As(err, new(lockedError)) {
		return Identity{Kind: Locked, Layers: l.names, Problem: err}
	}
	return Identity{Kind: Damaged, Layers: l.names, Problem: err}
}

func (w *walk) tooLarge(bytes int64) error {
	return hint.Add(fmt.Errorf("unpack the backup: it has %s or more, and the limit is %s", humanize.IBytes(uint64(bytes)), humanize.IBytes(uint64(w.MaxBytes))), "raise --max-unpacked if that size is right")
}
