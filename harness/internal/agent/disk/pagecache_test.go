//go:build linux

package disk

import (
	"bytes"
	"math/rand/v2"
	"os"
	"testing"
)

// Readers see everything that was written, and the file below has what was there at the last sync.
func TestOnlySyncedContentIsDurable(t *testing.T) {
	file, err := os.Create(t.TempDir() + "/file")
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	c, fd, rnd := &pageCache{files: map[uint64]*dirtyFile{}}, int(file.Fd()), rand.New(rand.NewPCG(1, 2))
	defer c.syncAll()
	var written, durable []byte
	resize := func(size int) {
		written, durable = append(written, make([]byte, size)...)[:size], append(durable, make([]byte, size)...)[:size]
	}
	for step := range 2000 {
		switch at := rnd.IntN(4 * pageSize); rnd.IntN(8) {
		case 0:
			err, durable = c.sync(1), bytes.Clone(written)
		case 1:
			c.truncate(1, int64(at))
			err = file.Truncate(int64(at))
			resize(at)
		default:
			data := bytes.Repeat([]byte{byte(step)}, 1+rnd.IntN(2*pageSize))
			err = c.write(1, fd, data, int64(at))
			resize(max(len(written), at+len(data)))
			copy(written[at:], data)
		}
		if err != nil {
			t.Fatal(err)
		}
		from := rnd.IntN(len(written) + 1)
		if read, err := c.read(1, fd, make([]byte, 8*pageSize), int64(from)); err != nil || !bytes.Equal(read, written[from:]) {
			t.Fatalf("step %d: a read from %d differs from what was written: %v", step, from, err)
		}
		if below, err := os.ReadFile(file.Name()); err != nil || !bytes.Equal(below, durable) {
			t.Fatalf("step %d: the file differs from what was synced: %v", step, err)
		}
	}
}
