package ledger

import (
	"errors"
	"fmt"
	"iter"
	"os"
	"path/filepath"

	"github.com/etcd-firedrill/firedrill/harness"
)

// Keys yields the history and the final state of every key, in byte order. The first call sorts the operation log on disk.
func (r *Reader) Keys() iter.Seq2[harness.KeyHistory, error] {
	return func(yield func(harness.KeyHistory, error) bool) {
		if !r.final {
			yield(harness.KeyHistory{}, ErrNoFinal)
			return
		}
		path, err := r.sort()
		if err != nil {
			yield(harness.KeyHistory{}, err)
			return
		}
		if err := r.join(path, yield); err != nil {
			yield(harness.KeyHistory{}, err)
		}
	}
}

// sort writes the file of sorted keys, once.
func (r *Reader) sort() (string, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.sorted != "" {
		return r.sorted, nil
	}
	info, err := os.Stat(filepath.Join(r.dir, ledgerFile))
	if err != nil {
		return "", fmt.Errorf("sort the operation log: %w", err)
	}
	s := newSorter(r.scratch, info.Size())
	order := uint64(0)
	for rec, err := range records(filepath.Join(r.dir, ledgerFile), ledgerKind) {
		if err != nil {
			return "", err
		}
		order++
		switch rec.kind {
		case operationRecord:
			for _, e := range rec.op.Effects {
				if err := s.add(e.Key, order, func(b []byte) []byte { return appendOperation(b, &rec.op) }); err != nil {
					return "", err
				}
			}
		case eventRecord, replayRecord:
			if err := s.add(rec.event.Key, order, func(b []byte) []byte { return appendEvent(b, rec.kind, &rec.event) }); err != nil {
				return "", err
			}
		}
	}
	path, err := s.merge()
	if err != nil {
		return "", err
	}
	r.sorted = path
	return path, nil
}

// errStopped ends a join if the caller stops the iteration.
var errStopped = errors.New("stopped")

// join merges the sorted operation log with the dump, which has the same order.
func (r *Reader) join(path string, yield func(harness.KeyHistory, error) bool) error {
	sorted, err := openRun(path)
	if err != nil {
		return err
	}
	defer sorted.file.Close()
	d := decoder{}
	for rec, err := range records(filepath.Join(r.dir, finalFile), finalKind) {
		if err != nil {
			return err
		}
		err := yieldAbsentKeys(sorted, &d, rec.key.Key, yield)
		if errors.Is(err, errStopped) {
			return nil
		}
		if err != nil {
			return err
		}
		h := harness.KeyHistory{Key: rec.key.Key, Final: new(rec.key)}
		if err := gather(sorted, &d, &h); err != nil {
			return err
		}
		if !yield(h, nil) {
			return nil
		}
	}
	if err := yieldAbsentKeys(sorted, &d, "", yield); err != nil && !errors.Is(err, errStopped) {
		return err
	}
	return nil
}

// yieldAbsentKeys yields the remaining keys that sort before limit, or all of them if limit is empty. These keys are not in the final
// dump.
func yieldAbsentKeys(sorted *run, d *decoder, limit string, yield func(harness.KeyHistory, error) bool) error {
	for sorted.head.body != nil && (limit == "" || string(sorted.head.key) < limit) {
		h := harness.KeyHistory{Key: string(sorted.head.key)}
		if err := gather(sorted, d, &h); err != nil {
			return err
		}
		if !yield(h, nil) {
			return errStopped
		}
	}
	return nil
}

// gather adds all entries of the history's key.
func gather(sorted *run, d *decoder, h *harness.KeyHistory) error {
	for sorted.head.body != nil && string(sorted.head.key) == h.Key {
		d.b = sorted.head.body
		d.err = nil
		rec := d.record(ledgerKind)
		if d.err != nil {
			return fmt.Errorf("read the sorted operation log: %w", d.err)
		}
		switch rec.kind {
		case operationRecord:
			h.Ops = append(h.Ops, rec.op)
		case eventRecord:
			h.Seen = append(h.Seen, rec.event)
		case replayRecord:
			h.Replayed = append(h.Replayed, rec.event)
		}
		if _, err := sorted.next(); err != nil {
			return err
		}
	}
	return nil
}
