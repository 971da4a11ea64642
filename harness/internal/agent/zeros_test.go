package agent

import (
	"bytes"
	"errors"
	"slices"
	"testing"
)

func TestZerosAreElidedAndRestored(t *testing.T) {
	zeros, text := make([]byte, 1<<20+3), bytes.Repeat([]byte("wal\x00"), 20000)
	for name, writes := range map[string][][]byte{
		"nothing": nil, "zeros": {zeros}, "text": {text}, "zeros last": {text, zeros}, "zeros between": {text, zeros, zeros, {1}},
		"one write": {slices.Concat(zeros, text, zeros)},
	} {
		var runs, restored bytes.Buffer
		elider := &zeroElider{to: &runs}
		for _, p := range writes {
			if n, err := elider.Write(p); n != len(p) || err != nil {
				t.Fatalf("%s: %d of %d bytes, %v", name, n, len(p), err)
			}
		}
		err := elider.Close()
		if runs.Len() > 2*len(text) {
			t.Errorf("%s: %d bytes are sent", name, runs.Len())
		}
		if cut := runs.Bytes()[:runs.Len()-1]; restoreZeros(&bytes.Buffer{}, bytes.NewReader(cut)) == nil {
			t.Errorf("%s: a stream that is cut is no error", name)
		}
		if err = errors.Join(err, restoreZeros(&restored, &runs)); err != nil || !bytes.Equal(restored.Bytes(), slices.Concat(writes...)) {
			t.Errorf("%s: %d other bytes are restored, %v", name, restored.Len(), err)
		}
	}
}
