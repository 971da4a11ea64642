package ledger

import (
	"bufio"
	"bytes"
	"cmp"
	"container/heap"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
)

// entry pairs a record with one of the etcd keys that it affects. Entries are sorted by key, and then in recording order.
type entry struct {
	key   []byte
	order uint64
	body  []byte // the record as it is encoded
}

func (e entry) compare(o entry) int {
	return cmp.Or(bytes.Compare(e.key, o.key), cmp.Compare(e.order, o.order))
}

// sortMemory is how many bytes of the log are sorted in memory at a time. The index into those bytes about doubles the memory
// use, which stays far below 256 MiB.
const sortMemory = 32 << 20

// sorter is an external merge sort. It writes sorted runs that each fit into memory, and then merges them.
type sorter struct {
	dir      string
	arena    []byte
	held     map[string][]span // by key, each in recording order
	keyBytes int               // an estimate of the memory for the keys of held
	runs     []string
}

// newSorter returns a sorter with enough memory for a usual log of this size. Most logs take less time to sort than all of
// sortMemory takes to zero.
func newSorter(dir string, logBytes int64) *sorter {
	const growth = 3 // an operation is repeated for each of its keys
	return &sorter{dir: dir, arena: make([]byte, 0, min(growth*logBytes, sortMemory+sortMemory/8)), held: map[string][]span{}}
}

// span is the body of an entry in the arena.
type span struct {
	start, end int
	order      uint64
}

// add adds an entry. Its order must not be less than that of an earlier one.
func (s *sorter) add(key string, order uint64, encode func([]byte) []byte) error {
	const keyOverhead = 64
	start := len(s.arena)
	s.arena = encode(s.arena)
	spans := s.held[key]
	if spans == nil {
		s.keyBytes += len(key) + keyOverhead
	}
	s.held[key] = append(spans, span{start, len(s.arena), order})
	if len(s.arena)+s.keyBytes < sortMemory {
		return nil
	}
	return s.spill()
}

func (s *sorter) spill() (err error) {
	if len(s.held) == 0 {
		return nil
	}
	f, err := os.CreateTemp(s.dir, "run-")
	if err != nil {
		return fmt.Errorf("sort the operation log: %w", err)
	}
	s.runs = append(s.runs, f.Name())
	out := bufio.NewWriterSize(f, 256<<10)
	err = s.writeHeld(out)
	s.arena = s.arena[:0]
	clear(s.held)
	s.keyBytes = 0
	if err = errors.Join(err, out.Flush(), f.Close()); err != nil {
		return fmt.Errorf("sort the operation log: %w", err)
	}
	return nil
}

func (s *sorter) writeHeld(out *bufio.Writer) error {
	for _, key := range slices.Sorted(maps.Keys(s.held)) {
		name := []byte(key)
		for _, p := range s.held[key] {
			if err := writeEntry(out, entry{key: name, order: p.order, body: s.arena[p.start:p.end]}); err != nil {
				return err
			}
		}
	}
	return nil
}

// merge writes all entries in order into one file, and removes the other runs.
func (s *sorter) merge() (path string, err error) {
	if err := s.spill(); err != nil {
		return "", err
	}
	s.arena = nil
	s.held = nil
	if len(s.runs) == 1 {
		return s.runs[0], nil
	}

	var heads runs
	defer func() {
		for _, r := range heads {
			err = errors.Join(err, r.file.Close())
		}
		for _, name := range s.runs {
			err = errors.Join(err, os.Remove(name))
		}
		s.runs = nil
	}()
	for _, name := range s.runs {
		r, err := openRun(name)
		if err != nil {
			return "", err
		}
		heads = append(heads, r)
	}
	f, err := os.CreateTemp(s.dir, "sorted-")
	if err != nil {
		return "", fmt.Errorf("sort the operation log: %w", err)
	}
	out := bufio.NewWriterSize(f, 256<<10)
	open := slices.Clone(heads)
	heap.Init(&open)
	for len(open) > 0 && err == nil {
		if err = writeEntry(out, open[0].head); err != nil {
			break
		}
		switch more, nextErr := open[0].next(); {
		case nextErr != nil:
			err = nextErr
		case more:
			heap.Fix(&open, 0)
		default:
			heap.Pop(&open)
		}
	}
	return f.Name(), errors.Join(err, out.Flush(), f.Close())
}

func writeEntry(out *bufio.Writer, e entry) error {
	head := binary.AppendUvarint(out.AvailableBuffer(), uint64(len(e.key)))
	head = binary.AppendUvarint(head, e.order)
	head = binary.AppendUvarint(head, uint64(len(e.body)))
	for _, part := range [][]byte{head, e.key, e.body} {
		if _, err := out.Write(part); err != nil {
			return fmt.Errorf("sort the operation log: %w", err)
		}
	}
	return nil
}

// run reads a sorted file of entries. head is the current entry, and is valid until the next call of next.
type run struct {
	file *os.File
	in   *bufio.Reader
	head entry
	buf  []byte
}

func openRun(path string) (*run, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, fmt.Errorf("sort the operation log: %w", err)
	}
	r := &run{file: f, in: bufio.NewReaderSize(f, 64<<10)}
	if _, err := r.next(); err != nil {
		return nil, errors.Join(err, f.Close())
	}
	return r, nil
}

// next reads the next entry into head; more is false at the end.
func (r *run) next() (more bool, err error) {
	keyLen, err := binary.ReadUvarint(r.in)
	if errors.Is(err, io.EOF) { // a clean end; truncation within an entry gives ErrUnexpectedEOF
		r.head = entry{}
		return false, nil
	}
	var order, bodyLen uint64
	if err == nil {
		order, err = binary.ReadUvarint(r.in)
	}
	if err == nil {
		bodyLen, err = binary.ReadUvarint(r.in)
	}
	if err == nil {
		r.buf = slices.Grow(r.buf[:0], int(keyLen+bodyLen))[:keyLen+bodyLen]
		_, err = io.ReadFull(r.in, r.buf)
	}
	if err != nil {
		return false, fmt.Errorf("read the sorted operation log: %w", err)
	}
	r.head = entry{key: r.buf[:keyLen], order: order, body: r.buf[keyLen:]}
	return true, nil
}

// runs is a heap of runs by their heads.
type runs []*run

func (h runs) Len() int           { return len(h) }
func (h runs) Less(i, j int) bool { return h[i].head.compare(h[j].head) < 0 }
func (h runs) Swap(i, j int)      { h[i], h[j] = h[j], h[i] }
func (h *runs) Push(x any)        { *h = append(*h, x.(*run)) }
func (h *runs) Pop() any {
	last := (*h)[len(*h)-1]
	*h = (*h)[:len(*h)-1]
	return last
}
