//go:build linux

package operator

import (
	"bytes"
	"context"
	"fmt"
	"hash/fnv"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/etcd-firedrill/firedrill/harness/internal/system/eviction"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// mark identifies the descendants of a program. It is stored as the soft limit on file locks, which child processes inherit.
// The high bits are a hash of the desk's path, so they need not be recorded anywhere. The low bits number the programs of that
// desk.
type mark uint64

const (
	// markBit is set in every mark. No realistic limit is that large.
	markBit = 1 << 62
	// programBits is the number of low bits that distinguish the programs of one desk.
	programBits = 16
	programMask = 1<<programBits - 1
)

// deskMark returns the mark of the desk in dir, which must have its symlinks resolved.
func deskMark(dir string) mark {
	sum := fnv.New64a()
	_, _ = sum.Write([]byte(dir)) // it never fails
	return mark(markBit | sum.Sum64()&(markBit-1)&^programMask)
}

// ofProgram is the mark of the nth program.
func (m mark) ofProgram(n uint64) mark { return m | mark(n&programMask) }

// put puts the mark on this process and all that it will start.
func (m mark) put() error {
	var limit unix.Rlimit
	if err := unix.Prlimit(0, unix.RLIMIT_LOCKS, nil, &limit); err != nil {
		return fmt.Errorf("read the limit on file locks: %w", err)
	}
	if limit.Max < uint64(m) {
		return hint.Add(fmt.Errorf("cannot set the file lock limit that identifies the program's processes: the hard limit is only %d", limit.Max),
			"ulimit -Hx must be unlimited; the process that started firedrill has lowered it")
	}
	limit.Cur = uint64(m)
	if err := unix.Prlimit(0, unix.RLIMIT_LOCKS, &limit, nil); err != nil {
		return fmt.Errorf("cannot set the file lock limit that identifies the program's processes: %w", err)
	}
	return nil
}

// bearers returns a rule that matches the processes with this mark.
func (m mark) bearers() eviction.Rule {
	return func(proc string) bool { return markOf(proc) == m }
}

// commands returns the command lines of the processes with this mark, except the current process.
func (m mark) commands() (lines []string) {
	found, _ := eviction.Find(m.bearers()) // a process that cannot be inspected cannot be identified
	for _, p := range found {
		text, err := os.ReadFile(fmt.Sprintf("/proc/%d/cmdline", p.PID))
		p.Close()
		if line := strings.TrimSpace(strings.ReplaceAll(string(text), "\x00", " ")); err == nil && line != "" {
			lines = append(lines, line)
		}
	}
	return lines
}

// ofDesk returns a rule that matches the processes of all programs of the same desk.
func (m mark) ofDesk() eviction.Rule {
	return func(proc string) bool { return markOf(proc)&^programMask == m&^programMask }
}

// markOf reads a process's soft limit on file locks from /proc, which requires no privileges. It returns 0 if there is no
// limit.
func markOf(proc string) mark {
	text, err := os.ReadFile(filepath.Join(proc, "limits"))
	if err != nil {
		return 0
	}
	for line := range bytes.Lines(text) {
		rest, ok := bytes.CutPrefix(line, []byte("Max file locks"))
		if !ok {
			continue
		}
		// The soft limit, the hard one, and the unit.
		fields := bytes.Fields(rest)
		if len(fields) == 0 {
			return 0
		}
		n, err := strconv.ParseUint(string(fields[0]), 10, 64)
		if err != nil {
			return 0 // unlimited
		}
		return mark(n)
	}
	return 0
}

// endAll kills every process that was started by the programs of the desk in dir.
func endAll(ctx context.Context, dir string) (ended int, err error) {
	return eviction.End(ctx, deskMark(dir).ofDesk())
}
