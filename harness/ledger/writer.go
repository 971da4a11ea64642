package ledger

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"

	"github.com/etcd-firedrill/firedrill/harness"
)

const (
	ledgerFile = "ledger.bin"
	ledgerKind = "firedrill ledger 1\n"
	finalFile  = "final.bin"
	finalKind  = "firedrill final 1\n"
)

var errClosed = errors.New("the operation log is closed")

// Writer writes the operation log. It is safe for concurrent use.
type Writer struct {
	mu     sync.Mutex
	blocks *blockWriter
	last   uint64
	err    error // the first error, which all later calls return too
}

// Create creates the operation log in a drill's directory.
func Create(dir string) (*Writer, error) {
	blocks, err := createBlocks(filepath.Join(dir, ledgerFile), ledgerKind)
	if err != nil {
		return nil, err
	}
	return &Writer{blocks: blocks}, nil
}

// Append records a finished operation, and returns the ID that it assigns. Records are buffered, and are guaranteed to be on
// disk only after Close.
func (w *Writer) Append(o harness.Operation) (uint64, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.err != nil {
		return 0, w.err
	}
	w.last++
	o.ID = w.last
	w.blocks.payload = appendOperation(w.blocks.payload, &o)
	w.err = w.blocks.end()
	return o.ID, w.err
}

// Saw records an event that the long-lived watcher received.
func (w *Writer) Saw(e harness.WatchEvent) error { return w.event(eventRecord, e) }

// Replayed records an event from the replay of the recovered cluster's history. See harness.ReplayRecord.
func (w *Writer) Replayed(e harness.WatchEvent) error { return w.event(replayRecord, e) }

// Wrote records a write through an application.
func (w *Writer) Wrote(write harness.RecordWrite) error {
	return w.add(func(b []byte) []byte { return appendWrite(b, &write) })
}

func (w *Writer) event(kind byte, e harness.WatchEvent) error {
	return w.add(func(b []byte) []byte { return appendEvent(b, kind, &e) })
}

func (w *Writer) add(appendRecord func([]byte) []byte) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.err != nil {
		return w.err
	}
	w.blocks.payload = appendRecord(w.blocks.payload)
	w.err = w.blocks.end()
	return w.err
}

// Close seals the operation log and syncs it to disk. Closing twice is harmless.
func (w *Writer) Close() error {
	w.mu.Lock()
	defer w.mu.Unlock()
	if errors.Is(w.err, errClosed) {
		return nil
	}
	before := w.err
	w.err = errClosed
	if before != nil {
		return errors.Join(before, w.blocks.file.Close())
	}
	return w.blocks.seal()
}

// Intact returns an error if the file was altered or replaced after Close.
func (w *Writer) Intact() error {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.blocks.file.Intact()
}

// DumpWriter writes the dump of the keys that the cluster has at the end of a drill.
type DumpWriter struct {
	blocks *blockWriter
	path   string
	last   string
}

// CreateDump creates the dump in a drill's directory. The file has a temporary name until Close succeeds.
func CreateDump(dir string) (*DumpWriter, error) {
	path := filepath.Join(dir, finalFile)
	blocks, err := createBlocks(path+".part", finalKind)
	if err != nil {
		return nil, err
	}
	return &DumpWriter{blocks: blocks, path: path}, nil
}

// Add records a key. Keys come in byte order, each once; another order is an error.
func (w *DumpWriter) Add(k harness.KeyState) error {
	if w.blocks.records > 0 && k.Key <= w.last {
		return fmt.Errorf("write %s: key %q after %q is out of order", w.path, k.Key, w.last)
	}
	w.last = k.Key
	w.blocks.payload = appendKey(w.blocks.payload, &k)
	return w.blocks.end()
}

// Close writes the end marker, and renames the dump to its final name.
func (w *DumpWriter) Close() error {
	if err := w.blocks.seal(); err != nil {
		return err
	}
	return os.Rename(w.path+".part", w.path)
}

// Abort removes an incomplete dump.
func (w *DumpWriter) Abort() error {
	return errors.Join(w.blocks.file.Close(), os.Remove(w.path+".part"))
}
