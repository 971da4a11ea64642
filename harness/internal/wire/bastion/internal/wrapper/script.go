//go:build unix

package wrapper

import (
	"errors"
	"fmt"
	"io"
	"os"
	"strconv"
	"syscall"

	"github.com/etcd-firedrill/firedrill/harness/internal/system/unixsocket"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/realstep"
)

func init() {
	if len(os.Args) > 3 && os.Args[1] == "record" && os.Args[2] == string(realstep.Script) {
		os.Exit(recordScript(os.Args[3:]))
	}
}

// The descriptors and the variables of a traced script: see trace.bash in package workstation.
const (
	repliesDescriptor = 250
	eventsDescriptor  = 251
	// spareDescriptor keeps the pipe of events open, so that a background job gets no SIGPIPE when this process ends.
	spareDescriptor = 252

	tracerVariable = "FIREDRILL_TRACER" // the ID of this process, or "none"
	callerVariable = "FIREDRILL_CALLER" // the line that has called the script
)

// recordScript runs a shell with a script, and connects its trace to the drill. Without a drill the script runs untraced.
func recordScript(argv []string) (code int) {
	var end func(realstep.Result)
	conn, err := unixsocket.Dial(Socket())
	var queue *queued
	if err == nil {
		queue, err = queueWrites(conn)
	}
	if err == nil {
		end, _ = realstep.Begin(queue, os.Getenv(realstep.ByVariable), realstep.Step{Kind: realstep.Script})
	}
	if end == nil {
		_ = os.Setenv(tracerVariable, "none") // the name is valid
		return Become(argv[0], argv...)
	}

	state, err := Run(func() (*os.Process, error) { return startTraced(argv, queue) })
	if err != nil {
		fmt.Fprintln(os.Stderr, "firedrill:", err)
		return exitNotRun
	}
	code, status := ExitOf(state)
	end(realstep.Result{Code: code})
	if status.Signaled() {
		EndBy(status.Signal())
	}
	return code
}

// queued is a connection whose writes go through the pipe of events. So the result follows the last event, also if the script has
// not waited for a reply to it.
type queued struct {
	io.ReadCloser
	io.Writer
	events [2]int
}

func queueWrites(conn io.ReadWriteCloser) (*queued, error) {
	q := &queued{ReadCloser: conn}
	if err := syscall.Pipe(q.events[:]); err != nil {
		return nil, err
	}
	syscall.CloseOnExec(q.events[0])
	syscall.CloseOnExec(q.events[1])
	q.Writer = os.NewFile(uintptr(q.events[1]), "events")
	go func() { // it ends with this process
		events := os.NewFile(uintptr(q.events[0]), "events")
		_, _ = io.Copy(conn, events)
		_, _ = io.Copy(io.Discard, events) // the drill has hung up
	}()
	return q, nil
}

// startTraced starts the shell. It kills the shell if the drill hangs up, because the drill has then refused a command.
func startTraced(argv []string, drill *queued) (*os.Process, error) {
	var replies [2]int
	if err := syscall.Pipe(replies[:]); err != nil {
		return nil, err
	}
	for _, fd := range replies {
		syscall.CloseOnExec(fd)
	}
	err := errors.Join(
		duplicate(replies[0], repliesDescriptor), duplicate(drill.events[1], eventsDescriptor), duplicate(drill.events[0], spareDescriptor),
		os.Setenv(tracerVariable, strconv.Itoa(os.Getpid())), os.Setenv(callerVariable, os.Getenv(realstep.PlaceVariable)),
	)
	if err != nil {
		return nil, err
	}

	shell, err := os.StartProcess(argv[0], argv, &os.ProcAttr{Files: []*os.File{os.Stdin, os.Stdout, os.Stderr}})
	if err != nil {
		return nil, err
	}

	go func() { // it ends with this process
		_, _ = io.Copy(os.NewFile(uintptr(replies[1]), "replies"), drill)
		_ = shell.Kill() // it has usually ended
	}()
	return shell, nil
}

// duplicate is dup2(2), which package syscall lacks on some architectures. A child inherits the copy.
func duplicate(fd, as int) error {
	_ = syscall.Close(as) // it is usually not open
	if _, _, errno := syscall.Syscall(syscall.SYS_FCNTL, uintptr(fd), syscall.F_DUPFD, uintptr(as)); errno != 0 {
		return errno
	}
	return nil
}
