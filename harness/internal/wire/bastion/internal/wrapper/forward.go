//go:build unix

package wrapper

import (
	"io"
	"os"
	"syscall"
	"time"
)

const (
	// bulkBytes is the largest pipe that any user may have by default: see pipe-max-size in pipe(7).
	bulkBytes = 1 << 20
	// bulkPause is much less than ssh needs to fill such a pipe.
	bulkPause = time.Millisecond
)

// forward copies a command's input until either end is closed, and shows it to tap. A long input, such as a snapshot, is
// copied in large blocks, because waking up for each of sshd's packets costs more than the copy.
func forward(to, from *os.File, tap io.Writer) {
	tapped := io.TeeReader(from, tap)
	if _, err := io.CopyN(to, tapped, bulkBytes); err != nil {
		return
	}
	mayPause := enlarge(to) && enlarge(from)
	block := make([]byte, bulkBytes)
	for {
		n, err := tapped.Read(block)
		if err != nil {
			return
		}
		if _, err := to.Write(block[:n]); err != nil {
			return
		}
		if mayPause && n < bulkBytes/4 {
			<-time.After(bulkPause)
		}
	}
}

// enlarge reports whether a file is a pipe that now holds bulkBytes.
func enlarge(pipe *os.File) bool {
	const setPipeSize = 1031 // F_SETPIPE_SZ of Linux, where all hosts run
	_, _, errno := syscall.Syscall(syscall.SYS_FCNTL, pipe.Fd(), setPipeSize, bulkBytes)
	return errno == 0
}
