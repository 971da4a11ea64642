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

	"github.com/etcd-firedrill/firedrill/harness/internal/system/eviction"
)

const (
	// guardCommand is the subcommand that runs the firedrill binary as a guard. Its arguments are the mark and the program's
	// working directory, path and arguments. The program inherits the guard's environment and standard streams.
	guardCommand = "guard"
	// lifelineFD and reportFD are the guard's ends of two pipes. The drill closes the lifeline to stop the program, and reads
	// the guard's report from the other pipe.
	lifelineFD, reportFD = 3, 4
	// endOfPath terminates each of the two strings that the drill writes to the lifeline: the directory to hide from the
	// program, and a mode. The mode is lingers if background jobs may keep running.
	endOfPath = "\x00"
	lingers   = "lingers"
)

const (
	// grace is how long a program has to end by itself after SIGTERM to its process group, so that a script can clean up.
	grace = 2 * time.Second
	// endLimit is how long the program's descendants may take to exit after SIGKILL. Only processes stuck in the kernel do not
	// exit at once.
	endLimit = 10 * time.Second
)

// report is the result that a guard sends before it exits. A missing report means that the guard was killed. If background jobs
// are left running, the guard also sends an earlier report when the program exits.
type report struct {
	Running []string // background jobs that keep running; if set, another report follows
	Still   []string // background jobs that ran until they were killed

	Problem string        // why nothing was started
	Refused syscall.Errno // the error from exec; 0 if the program started
	Code    int           // the program's exit status (128+n: ended by signal n); -1: it could not be ended
	Told    bool          // the program was still running when it was told to stop with SIGTERM
	Left    string        // the processes that could not be killed, and why
}

// Main must be called first by a binary that runs operators' programs. If args, the full command line, selects the guard
// subcommand, Main runs the guard and never returns. Otherwise it returns false.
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
	// The parent-death signal kills the program when the thread that started it exits. Locking keeps this thread alive, so the
	// signal is sent exactly when the guard dies.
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

// inherited returns the two pipes from the drill. It closes all other inherited descriptors except the standard streams,
// because the drill passes on any that its own parent left open.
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
		// Skip descriptors with FD_CLOEXEC: the Go runtime opened those in this process.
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

// guard supervises a program and makes sure that all its descendants exit.
type guard struct {
	children chan os.Signal // receives SIGCHLD
	ended    chan struct{}  // closed when the lifeline is closed
	reports  *json.Encoder
	lingers  bool // background jobs keep running

	program int // the program's PID; 0 once it is reaped, because the PID may be reused
	status  unix.WaitStatus
	alone   bool // no child is left, and so no descendant
}

// hidden hides the directory from the program, and watches the program if there is one.
func (g *guard) hidden(unseen string, m mark, dir string, argv []string) report {
	if unseen != "" {
		if err := hide(unseen); err != nil {
			return report{Problem: fmt.Sprintf("cannot hide %s from the program: %v", unseen, err)}
		}
	}
	if argv[0] == "" {
		return report{}
	}
	return g.watch(m, dir, argv)
}

// hide makes a directory look empty to this process and its descendants, and makes the local etcd's directories read-only. The
// process must be in its own mount namespace, so the mounts disappear with its last descendant. If it also has its own PID
// namespace, hide mounts a matching /proc.
func hide(dir string) error {
	// Mounts propagate into this namespace, but not out of it.
	if err := unix.Mount("", "/", "", unix.MS_REC|unix.MS_SLAVE, ""); err != nil {
		return fmt.Errorf("isolate its mounts: %w", err)
	}
	if apart() {
		if err := mountProc(); err != nil {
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
	// Catch and discard these signals. If the guard ignored them, the program would inherit that.
	for _, s := range []os.Signal{unix.SIGHUP, unix.SIGINT, unix.SIGQUIT, unix.SIGTERM, unix.SIGPIPE, unix.SIGALRM, unix.SIGUSR1, unix.SIGUSR2} {
		// A signal that is already ignored, as under nohup, stays ignored in the program.
		if !signal.Ignored(s) {
			signal.Notify(make(chan os.Signal, 1), s)
		}
	}
	signal.Notify(g.children, unix.SIGCHLD)
	if err := m.put(); err != nil {
		return report{Problem: err.Error()}
	}
	if err := unix.Prctl(unix.PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0); err != nil {
		return report{Problem: fmt.Sprintf("cannot adopt the program's orphaned processes: %v", err)}
	}
	// Avoid os.StartProcess, because the guard reaps all its children itself with wait4.
	pid, err := syscall.ForkExec(argv[0], argv, &syscall.ProcAttr{
		Dir: dir, Env: os.Environ(), Files: []uintptr{0, 1, 2},
		Sys: &syscall.SysProcAttr{Setsid: true, Pdeathsig: syscall.SIGKILL},
	})
	if errno, ok := errors.AsType[syscall.Errno](err); ok {
		return report{Refused: errno}
	}
	if err != nil {
		return report{Problem: err.Error()}
	}
	g.program = pid
	// Close our copies of the program's stdin and stdout, so that a writer notices when the program closes its input. Keep
	// stderr for panics.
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
			// The process group ID cannot be reused until its leader is reaped.
			_ = unix.Kill(-g.program, unix.SIGTERM)
			_ = unix.Kill(-g.program, unix.SIGCONT) // a stopped process cannot handle SIGTERM
		case <-over:
			return told
		}
	}
}

// lingerGrace is how long the guard waits after the program exits before listing its background jobs. This lets short-lived
// children exit, and lets a subshell exec the command under which it is reported.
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
	// A scan of /proc is not atomic, so it can miss a process that is being reparented. Repeat until wait4 reports that no
	// child is left.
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

// childOf returns a rule that matches the children of a process.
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
