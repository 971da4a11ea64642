package ledger

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"iter"
	"os"
	"path/filepath"
	"sync"

	"github.com/etcd-firedrill/firedrill/harness"
)

// ErrNoFinal is returned by Keys if the cluster was not read at the end.
var ErrNoFinal = errors.New("the cluster's final data was not recorded: there is no " + finalFile)

// Reader reads a drill's operation log and its dump. It implements harness.Ledger.
type Reader struct {
	dir, scratch string
	final        bool

	mu     sync.Mutex
	sorted string // the path of the log sorted by key, once it exists
}

var _ harness.Ledger = (*Reader)(nil)

// Open opens the operation log in a drill's directory. It reads both files once, to check that they are complete. scratch is a
// directory for sorted data, which Close removes.
func Open(dir, scratch string) (*Reader, error) {
	r := &Reader{dir: dir, scratch: scratch}
	if err := r.verifyFile(ledgerFile, ledgerKind); err != nil {
		return nil, err
	}
	switch err := r.verifyFile(finalFile, finalKind); {
	case err == nil:
		r.final = true
	case !errors.Is(err, fs.ErrNotExist):
		return nil, err
	}
	return r, nil
}

func (r *Reader) verifyFile(file, kind string) error {
	for _, err := range records(filepath.Join(r.dir, file), kind) {
		if err != nil {
			return err
		}
	}
	return nil
}

// HasFinal reports whether the cluster was read at the end.
func (r *Reader) HasFinal() bool { return r.final }

// Close removes what was put into the scratch directory.
func (r *Reader) Close() error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.sorted == "" {
		return nil
	}
	path := r.sorted
	r.sorted = ""
	return os.Remove(path)
}

// Operations yields every operation in order of ID.
func (r *Reader) Operations() iter.Seq2[harness.Operation, error] {
	return recordsOfKind(r, operationRecord, func(rec record) harness.Operation { return rec.op })
}

// RecordWrites yields the writes through the applications.
func (r *Reader) RecordWrites() iter.Seq2[harness.RecordWrite, error] {
	return recordsOfKind(r, writeRecord, func(rec record) harness.RecordWrite { return rec.write })
}

func recordsOfKind[T any](r *Reader, kind byte, content func(record) T) iter.Seq2[T, error] {
	return func(yield func(T, error) bool) {
		for rec, err := range records(filepath.Join(r.dir, ledgerFile), ledgerKind) {
			if err != nil {
				yield(*new(T), err)
				return
			}
			if rec.kind == kind && !yield(content(rec), nil) {
				return
			}
		}
	}
}

// record is one record of either file.
type record struct {
	kind  byte
	op    harness.Operation
	event harness.WatchEvent
	key   harness.KeyState
	write harness.RecordWrite
}

// records yields the records of a file in order. An error is the last thing that it yields.
func records(path, kind string) iter.Seq2[record, error] {
	return func(yield func(record, error) bool) {
		blocks, err := openBlocks(path, kind)
		if err != nil {
			yield(record{}, err)
			return
		}
		defer blocks.close()
		d := decoder{}
		for {
			payload, err := blocks.next()
			if errors.Is(err, io.EOF) {
				return
			}
			if err != nil {
				yield(record{}, err)
				return
			}
			for d.b = payload; len(d.b) > 0; {
				rec := d.record(kind)
				if d.err != nil {
					yield(record{}, blocks.damage("%v", d.err))
					return
				}
				blocks.records++
				if !yield(rec, nil) {
					return
				}
			}
		}
	}
}

func (d *decoder) record(kind string) record {
	rec := record{kind: d.byte()}
	switch {
	case rec.kind == operationRecord && kind == ledgerKind:
		rec.op = d.operation()
	case (rec.kind == eventRecord || rec.kind == replayRecord) && kind == ledgerKind:
		rec.event = d.event()
	case rec.kind == writeRecord && kind == ledgerKind:
		rec.write = d.write()
	case rec.kind == keyRecord && kind == finalKind:
		rec.key = d.key()
	default:
		d.err = fmt.Errorf("%w: kind %d", errRecord, rec.kind)
	}
	return rec
}
