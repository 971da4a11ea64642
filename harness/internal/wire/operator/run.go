//go:build linux

package operator

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"sync"
	"syscall"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/eviction"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

const (
	// outputLinger is how long output is still read after a program has exited, if a process that could not be killed holds the
	// pipe open.
	outputLinger = 5 * time.Second
	// guardLimit is how long a guard may take to end a program after the request to stop it.
	guardLimit = grace + endLimit + 3*time.Second
)

func supported() error { return nil }

// Run runs a program at the desk and returns when it has ended and nothing that
// it started is left. code is its exit status (128+n: ended by signal n).
//
// When ctx is done, the program's process group gets SIGTERM, and 2 s later the program and its remaining descendants are
// killed. Run then returns the cause of ctx, unless the program had already exited. All output up to then has been written to
// the streams. Other errors wrap ErrUnfit or ErrUnguarded, or name the processes or the action that failed. code is -1 if there
// is no exit status.
func (d *Desk) Run(ctx context.Context, p Program) (code int, err error) {
	code, _, err = d.run(ctx, p, "")
	return code, err
}

// RunAndLeave is like Run, but background jobs keep running until Left.End. left is nil if there are none.
func (d *Desk) RunAndLeave(ctx context.Context, p Program) (code int, left *Left, err error) {
	return d.run(ctx, p, lingers)
}

func (d *Desk) run(ctx context.Context, p Program, mode string) (code int, left *Left, err error) {
	defer func() {
		if err != nil {
			err = fmt.Errorf("run %s: %w", filepath.Base(p.Path), err)
		}
	}()
	if ctx.Err() != nil {
		return -1, nil, context.Cause(ctx)
	}
	// The kernel passes this path to a script, and the guard has another working directory.
	path, err := filepath.Abs(p.Path)
	if err != nil {
		return -1, nil, err
	}
	if err := Check(path); err != nil {
		return -1, nil, err
	}
	dir, err := d.place(p.Dir)
	if err != nil {
		return -1, nil, err
	}
	w := watched{mark: deskMark(d.dir).ofProgram(d.programs.Add(1)), path: path, timeout: guardLimit}
	// Test for PID namespace support with a separate guard. Retrying the real guard is unsafe, because a failed attempt may
	// have consumed input.
	w.apart = p.Unseen != "" && tryHiding(ctx, p.Unseen, true) == nil
	if err := w.start(p, dir, mode); err != nil {
		return -1, nil, err
	}
	return w.await(ctx)
}

// Hides tests whether an existing directory can be hidden from a program, and returns the reason if not. Hiding requires root
// or equivalent capabilities, and a container engine may still forbid it.
func Hides(ctx context.Context, dir string) error { return tryHiding(ctx, dir, false) }

// place returns a program's working directory. The default directory is recreated if an earlier program removed it.
func (d *Desk) place(dir string) (string, error) {
	if dir == "" {
		return d.Work(), os.MkdirAll(d.Work(), 0o700)
	}
	dir, err := filepath.Abs(dir)
	if err != nil {
		return "", err
	}
	info, err := os.Stat(dir)
	if err == nil && !info.IsDir() {
		err = fmt.Errorf("%s is not a directory", dir)
	}
	return dir, err
}

// watched is the drill's handle to a running program and its guard, the process that supervises it.
type watched struct {
	mark     mark
	path     string        // the program; if "", the guard only hides a directory
	apart    bool          // the guard is the first process of a PID namespace
	timeout  time.Duration // how long to wait for the guard after asking it to stop the program
	guard    *exec.Cmd
	lifeline *os.File // closing this pipe stops the program
	report   *os.File
	reports  *json.Decoder // decodes the report pipe
	still    []string      // the jobs that ran until they were killed
}

// errNoMain is returned if this binary was started as a guard but ran its normal main function, which would start guards
// recursively.
var errNoMain = hint.Add(errors.New("this program does not call operator.Main first"), "begin main with: if operator.Main(os.Args) { return }")

// start starts the guard, which starts the program.
func (w *watched) start(p Program, dir, mode string) (err error) {
	if len(os.Args) > 1 && os.Args[1] == guardCommand {
		return errNoMain
	}
	theirEnd, lifeline, err := os.Pipe()
	if err != nil {
		return err
	}
	report, ourReport, err := os.Pipe()
	if err != nil {
		return errors.Join(err, theirEnd.Close(), lifeline.Close())
	}
	w.lifeline = lifeline
	w.report = report
	w.reports = json.NewDecoder(io.LimitReader(report, maxReported))
	w.guard = &exec.Cmd{
		// This works even if our binary's path now leads to another file.
		Path: "/proc/self/exe",
		Args: append([]string{"firedrill", guardCommand, strconv.FormatUint(uint64(w.mark), 10), dir, w.path}, p.Args...),
		// A nil Env would inherit our environment.
		Env: append([]string{}, p.Env...),
		// The program's parent must not reveal our working directory.
		Dir:    "/",
		Stdout: p.Streams.Out, Stderr: p.Streams.Err,
		ExtraFiles: []*os.File{theirEnd, ourReport},
		// Use a new session, so that Ctrl-C reaches only the drill, which then stops the program cleanly.
		SysProcAttr: &syscall.SysProcAttr{Setsid: true},
		WaitDelay:   outputLinger,
	}
	if p.Unseen != "" {
		w.guard.SysProcAttr.Cloneflags = syscall.CLONE_NEWNS
	}
	if w.apart {
		w.guard.SysProcAttr.Cloneflags |= syscall.CLONE_NEWPID
	}
	feed, err := input(w.guard, p.Streams)
	if err == nil {
		// Send the hidden path through the pipe, because the program can read its guard's arguments and environment.
		_, err = lifeline.WriteString(p.Unseen + endOfPath + mode + endOfPath)
	}
	if err == nil {
		err = w.guard.Start()
	}
	// Close our copies of the guard's pipe ends, so that reading the report fails if the guard dies.
	err = errors.Join(err, theirEnd.Close(), ourReport.Close())
	if err != nil {
		return errors.Join(fmt.Errorf("start the supervising process: %w", err), w.close())
	}
	go feed()
	return nil
}

func (w *watched) close() error { return errors.Join(w.lifeline.Close(), w.report.Close()) }

// input connects the program's standard input to the streams. feed copies it, and returns at its end or when it is no
// longer read. Unlike os/exec, we do not wait for feed, because a reader may block forever.
func input(guard *exec.Cmd, s harness.Streams) (feed func(), err error) {
	file, isFile := s.In.(*os.File)
	switch {
	case s.In == nil:
		return func() {}, nil // os/exec opens /dev/null
	case isFile:
		guard.Stdin = file
		return func() {}, nil
	}
	pipe, err := guard.StdinPipe()
	return func() {
		// A panic in the reader ends the input.
		_ = crew.Caught(func() { _, _ = io.Copy(pipe, s.In) })
		_ = pipe.Close()
	}, err
}

// await waits for the guard's report and returns the program's result.
func (w *watched) await(ctx context.Context) (code int, left *Left, err error) {
	over := make(chan struct{})
	var watching sync.WaitGroup
	watching.Go(func() { w.watch(ctx, over) })
	var r report
	err = w.reports.Decode(&r)
	close(over)
	watching.Wait()
	if err != nil {
		err = w.killOrphans(ctx)
	}
	if err == nil && len(r.Running) > 0 {
		return r.Code, w.leave(r.Running), nil
	}
	w.still = r.Still
	// Wait for the output only now, after killing the processes that could hold it open.
	waited, stuck := w.collect()
	_ = w.close() // the pipes are no longer needed
	if err != nil {
		return -1, nil, errors.Join(err, stuck)
	}
	if w.apart {
		// The kernel has killed any processes that the guard reported as left over, and their PIDs were valid only in its
		// namespace.
		r.Left = ""
	}
	if stuck != nil {
		r.Left = stuck.Error()
	}
	code, err = w.judge(ctx, r, waited)
	return code, nil, err
}

// leave lets background jobs keep running.
func (w *watched) leave(commands []string) *Left {
	ctx, end := context.WithCancel(context.Background())
	l := &Left{Commands: commands, end: end, ended: make(chan struct{})}
	go func() {
		defer close(l.ended)
		_, _, l.err = w.await(ctx)
		l.still = w.still
	}()
	return l
}

// maxReported is how many bytes of a guard's reports are read.
const maxReported = 1 << 20

// watch closes the lifeline when ctx ends, and kills a guard that does not act on it.
func (w *watched) watch(ctx context.Context, over <-chan struct{}) {
	select {
	case <-over:
		return
	case <-ctx.Done():
	}
	_ = w.lifeline.Close()
	select {
	case <-over:
	case <-time.After(w.timeout):
		_ = w.guard.Process.Kill() // it is stopped, or stuck: see killOrphans
	}
}

// killOrphans kills the processes that a killed guard left behind.
func (w *watched) killOrphans(ctx context.Context) error {
	why := ErrUnguarded
	if ctx.Err() != nil {
		why = fmt.Errorf("%w: %w", context.Cause(ctx), ErrUnguarded)
	}
	if w.apart {
		_ = w.guard.Process.Kill() // in case the report pipe closed while the guard is still alive
		return hint.Add(fmt.Errorf("%w (process %d); the kernel killed all its descendants", why, w.guard.Process.Pid),
			"the supervising process was killed by the program or a user, or memory ran out (see dmesg)")
	}
	limited, cancel := context.WithTimeout(context.WithoutCancel(ctx), endLimit)
	defer cancel()
	ended, err := eviction.End(limited, w.mark.bearers())
	told := fmt.Errorf("%w (process %d); %d remaining processes were killed", why, w.guard.Process.Pid, ended)
	if err != nil {
		return fmt.Errorf("%w, but others were not: %w", told, err)
	}
	return hint.Add(told, "your program killed firedrill's supervising process, or memory ran out (see dmesg)")
}

func (w *watched) judge(ctx context.Context, r report, waited error) (code int, err error) {
	switch {
	case r.Problem != "":
		return -1, errors.New(r.Problem)
	case r.Refused != 0:
		return -1, refused(w.path, r.Refused)
	}
	if r.Left != "" {
		err = fmt.Errorf("it exited, but these processes could not be killed: %s", r.Left)
	}
	if r.Told {
		return r.Code, errors.Join(context.Cause(ctx), err)
	}
	var exit *exec.ExitError
	if err == nil && waited != nil && !errors.As(waited, &exit) {
		err = fmt.Errorf("copy its output: %w", waited)
	}
	return r.Code, err
}
