package manual

import (
	"bytes"
	"io"
	"sync"
	"unicode/utf8"
)

// maxInputKept is how many bytes are kept of a command's input. A script is shorter.
const maxInputKept = 16 << 10

// input passes on the input of a command, and keeps its beginning.
type input struct {
	from io.Reader

	mu    sync.Mutex // Read may be called after the command has exited
	head  []byte
	total int64
}

func (h *input) Read(p []byte) (int, error) {
	n, err := h.from.Read(p)
	h.mu.Lock()
	defer h.mu.Unlock()
	h.total += int64(n)
	h.head = append(h.head, p[:min(n, maxInputKept-len(h.head))]...)
	return n, err
}

// kept returns the beginning, "" if it is not text, and how many more bytes there were.
func (h *input) kept() (text string, dropped int64) {
	h.mu.Lock()
	defer h.mu.Unlock()
	head := h.head
	if int64(len(head)) < h.total { // the last UTF-8 character may be incomplete
		for n := 1; n < utf8.UTFMax && n <= len(head); n++ {
			if last := head[len(head)-n]; utf8.RuneStart(last) {
				if !utf8.FullRune(head[len(head)-n:]) {
					head = head[:len(head)-n]
				}
				break
			}
		}
	}
	if !utf8.Valid(head) || bytes.IndexByte(head, 0) >= 0 {
		return "", h.total
	}
	return string(head), h.total - int64(len(head))
}
