package dataset

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math"
	"math/big"

	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// The layout of pages, from internal/common of bbolt.
const (
	pageHeaderBytes   = 16 // page number, type, element count and overflow page count
	elementBytes      = 16
	bucketHeaderBytes = 16 // the root page, and a sequence number
	maxKeyBytes       = 32768

	branchPage   = 0x01
	leafPage     = 0x02
	metaPage     = 0x04
	freelistPage = 0x10
	bucketFlag   = 0x01 // marks a leaf element as a nested bucket

	noFreelist = math.MaxUint64 // etcd stores no freelist, but its tools may
	// maxDepth is far more than a tree of 2^46 bytes needs.
	maxDepth = 128
)

var le = binary.LittleEndian

// CheckPages returns an ErrDamaged if the pages of a database are inconsistent. A checksum cannot show that, because etcd
// computes it from the pages as they are. The error quotes no key.
//
// The rules are those of bbolt's Tx.Check, which `etcdutl snapshot status` runs: each page is used once or free once, and
// keys are in order. CheckPages does not call it, because Tx.Check maps the whole file into memory, and follows damaged
// pages in goroutines of its own, where a panic, a fault or an endless recursion ends the process. CheckPages needs one
// bit of memory for each page.
func CheckPages(ctx context.Context, file io.ReaderAt) error {
	return walkPages(ctx, file, func(string, page, element) error { return nil })
}

// walkPages is CheckPages, and passes the elements of each bucket to visit, in the order of their keys.
func walkPages(ctx context.Context, file io.ReaderAt, visit func(bucket string, p page, e element) error) error {
	head, err := io.ReadAll(io.NewSectionReader(file, 0, SniffBytes))
	if err != nil {
		return err
	}
	m := metaOf(head)
	if m == nil || !m.sound {
		return damagedPages("neither meta page is valid")
	}
	c := pageCheck{ctx: ctx, file: file, visit: visit, meta: m, pages: uint64(m.bytes / m.pageBytes)}
	err = c.run()
	if errors.Is(err, io.EOF) {
		return damagedPages("the file ends before its last page")
	}
	return err
}

func damagedPages(format string, args ...any) error {
	return hint.Add(Damage("its database is corrupt: "+fmt.Sprintf(format, args...)),
		"etcd may crash or lose keys with this backup; use an older backup or another member's, and check the source member's disk")
}

// pageCheck is one walk through all pages of a database.
type pageCheck struct {
	ctx   context.Context
	file  io.ReaderAt
	visit func(bucket string, p page, e element) error
	meta  *meta
	pages uint64  // number of pages in the database
	seen  big.Int // a bit for each page that is used or free

	buffers [maxDepth + 1][]byte // for the page that is open at each depth
}

func (c *pageCheck) run() error {
	if _, err := c.file.ReadAt(make([]byte, 1), max(c.meta.bytes-1, 0)); err != nil { // verify the page count, which determines the size of seen
		return err
	}
	for id := range uint64(2) {
		if _, err := c.open(id, metaPage, 0); err != nil {
			return err
		}
	}
	if err := c.tree("", c.meta.root, keyRange{}, 0); err != nil || c.meta.freelist == noFreelist {
		return err
	}
	if err := c.freelist(); err != nil {
		return err
	}
	for id := range c.pages {
		if c.seen.Bit(int(id)) == 0 {
			return damagedPages("page %d is neither used nor free", id)
		}
	}
	return nil
}

// claim marks a page as used or free, which it may be only once.
func (c *pageCheck) claim(id uint64, as string) error {
	switch {
	case id >= c.pages:
		return damagedPages("page %d is %s, but there are only %d pages", id, as, c.pages)
	case c.seen.Bit(int(id)) == 1:
		return damagedPages("page %d is %s, but it is already used or free", id, as)
	}
	c.seen.SetBit(&c.seen, int(id), 1)
	return nil
}

// page is a page with its overflow pages, or the page of a small bucket inside a value.
type page struct {
	id    uint64
	start []byte            // its first bytes, with the header
	all   *io.SectionReader // the whole page, as a section of the file
}

func (p page) kind() uint16 { return le.Uint16(p.start[8:]) }
func (p page) count() int64 { return int64(le.Uint16(p.start[10:])) }

// read returns n bytes from an offset in the page.
func (p page) read(at, n int64) ([]byte, error) {
	switch {
	case at+n <= int64(len(p.start)):
		return p.start[at : at+n], nil
	case at+n > p.all.Size():
		return nil, damagedPages("the content of page %d exceeds the page size", p.id)
	}
	part := make([]byte, n)
	_, err := p.all.ReadAt(part, at)
	return part, err
}

// open claims a page and its overflow pages. Its type must be one of the bits in kinds. Its bytes are valid until the next
// page of that depth is opened.
func (c *pageCheck) open(id uint64, kinds uint16, depth int) (p page, err error) {
	if err := context.Cause(c.ctx); err != nil {
		return p, err
	}
	if err := c.claim(id, "used"); err != nil {
		return p, err
	}
	at := int64(id) * c.meta.pageBytes
	if c.buffers[depth] == nil {
		c.buffers[depth] = make([]byte, c.meta.pageBytes)
	}
	p = page{id: id, start: c.buffers[depth]}
	if _, err := c.file.ReadAt(p.start, at); err != nil {
		return p, err
	}
	if kind := p.kind(); le.Uint64(p.start) != id || kind&kinds == 0 || kind&(kind-1) != 0 {
		return p, damagedPages("page %d has an invalid header", id)
	}
	overflow := uint64(le.Uint32(p.start[12:]))
	for i := range overflow {
		if err := c.claim(id+1+i, "used"); err != nil {
			return p, err
		}
	}
	p.all = io.NewSectionReader(c.file, at, int64(1+overflow)*c.meta.pageBytes)
	return p, nil
}

// freelist claims the free pages.
func (c *pageCheck) freelist() error {
	const idBytes = 8
	p, err := c.open(c.meta.freelist, freelistPage, 0)
	if err != nil {
		return err
	}
	at := int64(pageHeaderBytes)
	count := uint64(p.count())
	if count == math.MaxUint16 { // the count precedes the list
		count = le.Uint64(p.start[at:])
		at += idBytes
	}
	for i := range count {
		id, err := p.read(at+int64(i)*idBytes, idBytes)
		if err != nil {
			return err
		}
		if err := c.claim(le.Uint64(id), "free"); err != nil {
			return err
		}
	}
	return nil
}

// keyRange is the half-open range of keys [first, end). A nil bound is unlimited.
type keyRange struct{ first, end []byte }

// tree checks a page of a bucket, and all pages below it.
func (c *pageCheck) tree(bucket string, id uint64, keys keyRange, depth int) error {
	if depth > maxDepth {
		return damagedPages("page %d is nested more than %d levels deep", id, maxDepth)
	}
	p, err := c.open(id, branchPage|leafPage, depth)
	switch {
	case err != nil:
		return err
	case p.kind() == branchPage:
		return c.branch(bucket, p, keys, depth)
	}
	return p.each(keys, func(e element) error {
		if !e.bucket {
			return c.visit(bucket, p, e)
		}
		return c.bucket(p, e, depth)
	})
}

// branch checks the children of a page. The keys of each child end at the key of the next.
func (c *pageCheck) branch(bucket string, p page, keys keyRange, depth int) error {
	var last *element
	err := p.each(keys, func(next element) (err error) {
		if last != nil {
			err = c.tree(bucket, last.child, keyRange{last.key, next.key}, depth+1)
		}
		last = &next
		return err
	})
	switch {
	case err != nil:
		return err
	case last == nil:
		return damagedPages("page %d is a branch without children", p.id)
	}
	return c.tree(bucket, last.child, keyRange{last.key, keys.end}, depth+1)
}

// bucket checks the bucket that an element of a leaf stands for.
func (c *pageCheck) bucket(leaf page, e element, depth int) error {
	invalid := damagedPages("page %d has an invalid bucket", leaf.id)
	if e.valueBytes < bucketHeaderBytes {
		return invalid
	}
	value, err := leaf.read(e.valueAt, min(e.valueBytes, bucketHeaderBytes+pageHeaderBytes))
	if err != nil {
		return err
	}
	name := string(e.key)
	if root := le.Uint64(value); root != 0 {
		return c.tree(name, root, keyRange{}, depth+1)
	}
	inline := page{leaf.id, value[bucketHeaderBytes:], io.NewSectionReader(leaf.all, e.valueAt+bucketHeaderBytes, e.valueBytes-bucketHeaderBytes)}
	if len(inline.start) < pageHeaderBytes || inline.kind() != leafPage {
		return invalid
	}
	return inline.each(keyRange{}, func(e element) error {
		if e.bucket { // bbolt never inlines a bucket that has nested buckets
			return invalid
		}
		return c.visit(name, inline, e)
	})
}

// element is an entry of a branch or of a leaf.
type element struct {
	key                 []byte
	child               uint64 // child page number, in a branch
	bucket              bool   // the value is a nested bucket
	valueAt, valueBytes int64
}

// each visits the elements of a page, whose keys must ascend within the range.
func (p page) each(keys keyRange, visit func(element) error) error {
	previous := keys.first
	for i := range p.count() {
		e, err := p.element(i)
		if err != nil {
			return err
		}
		if order := bytes.Compare(previous, e.key); order > 0 || (order == 0 && i > 0) || (keys.end != nil && bytes.Compare(e.key, keys.end) >= 0) {
			return damagedPages("the keys of page %d are out of order", p.id)
		}
		if err := visit(e); err != nil {
			return err
		}
		previous = e.key
	}
	return nil
}

// element reads the i-th element of a page. Its key lies at an offset from the element, and its value follows the key.
func (p page) element(i int64) (e element, err error) {
	at := pageHeaderBytes + i*elementBytes
	raw, err := p.read(at, elementBytes)
	if err != nil {
		return e, err
	}
	field := func(n int) int64 { return int64(le.Uint32(raw[4*n:])) }
	var offset, keyBytes int64
	if p.kind() == branchPage {
		offset = field(0)
		keyBytes = field(1)
		e.child = le.Uint64(raw[8:])
	} else {
		e.bucket = field(0)&bucketFlag != 0
		offset = field(1)
		keyBytes = field(2)
		e.valueBytes = field(3)
	}
	e.valueAt = at + offset + keyBytes
	if keyBytes > maxKeyBytes || e.valueAt+e.valueBytes > p.all.Size() {
		return e, damagedPages("the content of page %d exceeds the page size", p.id)
	}
	e.key, err = p.read(at+offset, keyBytes)
	return e, err
}
