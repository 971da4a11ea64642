package agent

import (
	"bytes"
	"encoding/binary"
	"errors"
	"io"
)

// etcd preallocates 128 MB of zeros for its write-ahead log, and compressing them takes longer than compressing the real data.
// Directory archives are therefore run-length encoded first. Each run has a count of zeros and a count of literal bytes, both
// 32-bit big-endian, followed by the literal bytes.

// zeroBlock is compared with the input, one block at a time, to detect zeros.
var zeroBlock [32 << 10]byte

// zeroElider writes a stream as runs.
type zeroElider struct {
	to    io.Writer
	zeros uint32 // not yet written
}

func (e *zeroElider) Write(p []byte) (n int, err error) {
	const longestRun = 1 << 30
	for n < len(p) {
		block := p[n:min(len(p), n+len(zeroBlock))]
		if e.zeros < longestRun && bytes.Equal(block, zeroBlock[:len(block)]) {
			e.zeros += uint32(len(block))
		} else if err := e.run(block); err != nil {
			return n, err
		}
		n += len(block)
	}
	return n, nil
}

// Close writes the last zeros.
func (e *zeroElider) Close() error { return e.run(nil) }

func (e *zeroElider) run(data []byte) error {
	err := binary.Write(e.to, binary.BigEndian, [2]uint32{e.zeros, uint32(len(data))})
	e.zeros = 0
	if err == nil {
		_, err = e.to.Write(data)
	}
	return err
}

// restoreZeros decodes the output of a zeroElider into w.
func restoreZeros(w io.Writer, runs io.Reader) error {
	buffer := make([]byte, len(zeroBlock))
	for {
		var counts [2]uint32
		if err := binary.Read(runs, binary.BigEndian, &counts); errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
		zeros := int(counts[0])
		others := int(counts[1])
		if others > len(buffer) {
			return errors.New("a chunk of the directory archive is too long")
		}
		for ; zeros > 0; zeros -= len(zeroBlock) {
			if _, err := w.Write(zeroBlock[:min(zeros, len(zeroBlock))]); err != nil {
				return err
			}
		}
		if _, err := io.ReadFull(runs, buffer[:others]); err != nil {
			return err
		}
		if _, err := w.Write(buffer[:others]); err != nil {
			return err
		}
	}
}
