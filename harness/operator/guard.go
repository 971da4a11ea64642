//go:build linux

package operator

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"path/filepath"
	"runtime"
	"strconv"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/etcd-firedrill/firedrill/harness/eviction"
)

const (
	// guardCommand makes a guard of our binary. Its arguments are the mark, the program's working directory, its path and its
	// arguments; its environment and its streams are the guard's own.
	guardCommand = "guard"
	// lifelineFD and reportFD are the guard's ends of two pipes: one that is
	// closed when the program is to end, one for the report.
	lifelineFD, reportFD = 3, 4
	// endOfPath ends each of the two words that are written to the lifeline: the path of the directory that the program is not
	// to see, and lingers if background jobs may keep running.
	endOfPath = "\x00"
	lingers   = "lingers"
)

const (
	// grace is how long a program has to end by itself after SIGTERM to its process group, so that a script can clean up.
	grace = 2 * time.Second
	// endLimit bounds how long its descendants may take to end of SIGKILL, which
	// takes effect at once but for processes stuck in the kernel.
	endLimit = 10 * time.Second
)

// report is a guard's last message. Without one, the guard was killed. Where a program left
// something running that is to go on, there is one more when the program has ended.
type report struct {
	Running []string // the commands that are to go on; there is another report
	Still   []string // the ones that ran until they were killed

	Problem string        // why nothing was started
	Refused syscall.Errno // by the kernel; 0: it started
	Code    int           // the program's exit status (128+n: ended by signal n); -1: it could not be ended
	Told    bool          // it ended only after SIGTERM
	Left    string        // the processes that could not be killed, and why
}

// Main must be called first by a binary that runs programs. If args, a whole command line, ask for a guard, it becomes one
// and never returns; otherwise it returns false.
func Main(args []string) (ran bool) {
	if len(args) < 2 || args[1] != guardCommand {
		return false
	}
	os.Exit(guardMain(args[2:]))
	return true
}

const (
	// exitMisused is the exit code of a command that was misused.
	exitMisused = 3
	// exitSignal is added to the number of the signal that ended a program.
	exitSignal = 128
)

func guardMain(args []string) int {
	// The kernel kills the program when the thread that started it ends, and this one never does. So the program ends at once
	// if the guard is killed.
	runtime.LockOSThread()
	lifeline, told, err := inherited()
	var n uint64
	var unseen, mode string
	if err == nil && len(args) >= 3 {
		n, err = strconv.ParseUint(args[0], 10, 64)
	}
	if err == nil {
		unseen, err = readPath(lifeline)
	}
	if err == nil {
		mode, err = readPath(lifeline)
	}
	if err != nil || len(args) < 3 {
		fmt.Fprintln(os.Stderr, "firedrill: the guard process is for firedrill's internal use\nhint: see firedrill run --help to run your own program")
		return exitMisused
	}
	g := guard{children: make(chan os.Signal, 1), ended: make(chan struct{}), reports: json.NewEncoder(told), lingers: mode == lingers}
	go func() {
		defer close(g.ended)
		_, _ = io.Copy(io.Discard, lifeline) // nothing more is ever written to it
	}()
	r := g.hidden(unseen, mark(n), args[1], args[2:])
	if err := g.reports.Encode(r); err != nil {
		return 1 // the reader is gone
	}
	return 0
}

// inherited takes the pipes, and closes all other descriptors but the standard streams, because a drill passes on those
// that its own caller left open.
func inherited() (lifeline, told *os.File, err error) {
	for _, fd := range []int{lifelineFD, reportFD} {
		var st unix.Stat_t
		if err := unix.Fstat(fd, &st); err != nil {
			return nil, nil, err
		}
		if st.Mode&unix.S_IFMT != unix.S_IFIFO {
			return nil, nil, fmt.Errorf("descriptor %d is not a pipe", fd)
		}
	}
	entries, err := os.ReadDir("/proc/self/fd")
	if err != nil {
		return nil, nil, err
	}
	for _, e := range entries {
		fd, err := strconv.Atoi(e.Name())
		if err != nil || fd <= 2 {
			continue
		}
		// Descriptors that the Go runtime has opened since the start have the flag.
		flags, err := unix.FcntlInt(uintptr(fd), unix.F_GETFD, 0)
		if err != nil || flags&unix.FD_CLOEXEC != 0 {
			continue
		}
		if fd == lifelineFD || fd == reportFD {
			unix.CloseOnExec(fd)
		} else {
			_ = unix.Close(fd)
		}
	}
	return os.NewFile(lifelineFD, "lifeline"), os.NewFile(reportFD, "report"), nil
}

// readPath reads a path from the lifeline. It reads byte by byte, so that it consumes nothing after the path.
func readPath(lifeline io.Reader) (string, error) {
	var path []byte
	for b := make([]byte, 1); ; path = append(path, b...) {
		if _, err := io.ReadFull(lifeline, b); err != nil {
			return "", err
		}
		if string(b) == endOfPath {
			return string(path), nil
		}
	}
}

// guard waits for a program and its descendants, and sees to their end.
type guard struct {
	children chan os.Signal // one of them ended
	ended    chan struct{}  // closed when the lifeline was
	reports  *json.Encoder
	lingers  bool // background jobs keep running

	program int // its process ID; 0: it ended, and the number may be another's
	status  unix.WaitStatus
	alone   bool // no child is left, and so no descendant
}

// hidden hides the directory from the program, and watches the program if there is one.
func (g *guard) hidden(unseen string, m mark, dir string, argv []string) report {
	if unseen != "" {
		if err := hide(unseen); err != nil {
			return report{Problem: fmt.Sprintf("hide %s from the program: %v", unseen, err)}
		}
	}
	if argv[0] == "" {
		return report{}
	}
	return g.watch(m, dir, argv)
}

// hide makes a directory look empty to this process and its descendants. The process is in a mount namespace of its own,
// which ends with the last of them, and leaves nothing behind. If its PID namespace is its own too, /proc shows that
// namespace. The directories of this machine's etcd are read-only there.
func hide(dir string) error {
	// Mounts propagate into this namespace, but not out of it.
	if err := unix.Mount("", "/", "", unix.MS_REC|unix.MS_SLAVE, ""); err != nil {
		return fmt.Errorf("isolate its mounts: %w", err)
	}
	if apart() {
		if err := numberAnew(); err != nil {
			return err
		}
	}
	if err := protectEtcd(); err != nil {
		return err
	}
	const flags = unix.MS_RDONLY | unix.MS_NOSUID | unix.MS_NODEV | unix.MS_NOEXEC
	if err := unix.Mount("nothing", dir, "tmpfs", flags, "size=4k,mode=555"); err != nil {
		return fmt.Errorf("mount an empty directory over it: %w", err)
	}
	entries, err := os.ReadDir(dir)
	if err == nil && len(entries) > 0 {
		err = fmt.Errorf("%s is still visible in it", entries[0].Name())
	}
	return err
}

// watch runs the program until it and all its descendants have ended.
func (g *guard) watch(m mark, dir string, argv []string) report {
	// Caught and dropped, not ignored, because a program inherits ignored signals.
	for _, s := range []os.Signal{unix.SIGHUP, unix.SIGINT, unix.SIGQUIT, unix.SIGTERM, unix.SIGPIPE, unix.SIGALRM, unix.SIGUSR1, unix.SIGUSR2} {
		// One that is ignored, as nohup has it, is to be so in the program too.
		if !signal.Ignored(s) {
			signal.Notify(make(chan os.Signal, 1), s)
		}
	}
	signal.Notify(g.children, unix.SIGCHLD)
	if err := m.put(); err != nil {
		return report{Problem: err.Error()}
	}
	if err := unix.Prctl(unix.PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0); err != nil {
		return report{Problem: fmt.Sprintf("adopt the program's orphaned processes: %v", err)}
	}
	// Not os.StartProcess: every child is reaped here, by its number.
	pid, err := syscall.ForkExec(argv[0], argv, &syscall.ProcAttr{
		Dir: dir, Env: os.Environ(), Files: []uintptr{0, 1, 2},
		Sys: &syscall.SysProcAttr{Setsid: true, Pdeathsig: syscall.SIGKILL},
	})
	var errno syscall.Errno
	if errors.As(err, &errno) {
		return report{Refused: errno}
	}
	if err != nil {
		return report{Problem: err.Error()}
	}
	g.program = pid
	// We let go of the program's streams, so that a writer notices when the program closes
	// its input. Our own standard error stays, for a panic.
	if none, err := os.OpenFile(os.DevNull, os.O_RDWR, 0); err == nil {
		_ = unix.Dup3(int(none.Fd()), 0, 0)
		_ = unix.Dup3(int(none.Fd()), 1, 0)
		_ = none.Close()
	}
	told := g.await()
	r := report{Told: told}
	if g.lingers && !told {
		r.Still = g.linger(m)
	}
	if left := g.end(); left != nil {
		r.Left = left.Error()
	}
	r.Code = g.code()
	return r
}

// await returns when the program has ended, or when its grace period after SIGTERM is over.
func (g *guard) await() (told bool) {
	ended := g.ended
	var over <-chan time.Time
	for {
		g.reap()
		if g.program == 0 {
			return told
		}
		select {
		case <-g.children:
		case <-ended:
			ended = nil
			g.reap()
			if g.program == 0 {
				return false
			}
			told = true
			over = time.After(grace)
			// The group's number is not another's before its leader is reaped.
			_ = unix.Kill(-g.program, unix.SIGTERM)
			_ = unix.Kill(-g.program, unix.SIGCONT) // one that is stopped hears nothing
		case <-over:
			return told
		}
	}
}

// lingerGrace is how long a program's children may take to exit with it, or to exec, because a subshell is identified by
// the command that it runs.
const lingerGrace = 100 * time.Millisecond

// linger lets background jobs run until they exit or the lifeline closes, and returns the jobs that ran until then.
func (g *guard) linger(m mark) (still []string) {
	for soon := time.After(lingerGrace); soon != nil; {
		g.reap()
		if g.alone {
			return nil
		}
		select {
		case <-g.children:
		case <-soon:
			soon = nil
		}
	}
	running := m.commands()
	if len(running) == 0 || g.reports.Encode(report{Running: running, Code: g.code()}) != nil {
		return nil
	}
	for {
		select {
		case <-g.children:
			g.reap()
			if g.alone {
				return nil
			}
		case <-g.ended:
			return m.commands()
		}
	}
}

// end kills all remaining processes, and reports those that it could not kill.
func (g *guard) end() error {
	ctx, cancel := context.WithTimeout(context.Background(), endLimit)
	defer cancel()
	// One may be missed while it changes parents: a look is not taken at one
	// moment. That no child is left is known when the kernel says so.
	const again = 5 * time.Millisecond
	for {
		g.reap()
		if g.alone {
			return nil
		}
		if _, err := eviction.End(ctx, childOf(os.Getpid())); err != nil {
			g.reap()
			return err
		}
		g.reap()
		if g.alone {
			return nil
		}
		select {
		case <-g.children:
		case <-time.After(again):
		case <-ctx.Done():
			return errors.New("some of the program's processes still run, but are not visible in /proc")
		}
	}
}

// code is the program's exit status as Run returns it.
func (g *guard) code() int {
	switch {
	case g.program != 0:
		return -1
	case g.status.Signaled():
		return exitSignal + int(g.status.Signal())
	}
	return g.status.ExitStatus()
}

// reap collects all children that have ended.
func (g *guard) reap() {
	for {
		var status unix.WaitStatus
		pid, err := unix.Wait4(-1, &status, unix.WNOHANG|unix.WALL, nil)
		switch {
		case errors.Is(err, unix.EINTR):
			continue
		case err != nil: // ECHILD
			g.alone = true
			return
		case pid == 0:
			return
		case pid == g.program:
			g.program = 0
			g.status = status
		}
	}
}

// childOf are the children of a process.
func childOf(parent int) eviction.Rule {
	want := []byte(strconv.Itoa(parent))
	return func(proc string) bool {
		text, err := os.ReadFile(filepath.Join(proc, "stat"))
		if err != nil {
			return false
		}
		// The name, in parentheses, may hold anything; the state and the parent follow.
		fields := bytes.Fields(text[bytes.LastIndexByte(text, ')')+1:])
		return len(fields) > 1 && bytes.Equal(fields[1], want)
	}
}
