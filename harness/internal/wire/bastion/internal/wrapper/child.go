//go:build unix

package wrapper

import (
	"fmt"
	"os"
	"os/signal"
	"slices"
	"syscall"
	"time"
)

// passedOn are the signals that are forwarded to a child. Those that this process ignores stay ignored in the child too.
var passedOn = []os.Signal{syscall.SIGINT, syscall.SIGTERM, syscall.SIGHUP, syscall.SIGQUIT}

// Run starts a child, and sends it the signals of this process until it has ended.
func Run(start func() (*os.Process, error)) (*os.ProcessState, error) {
	signals := make(chan os.Signal, len(passedOn))
	signal.Notify(signals, slices.DeleteFunc(slices.Clone(passedOn), signal.Ignored)...)
	defer close(signals)
	defer signal.Stop(signals)
	child, err := start()
	if err != nil {
		return nil, err
	}
	go func() {
		for s := range signals {
			_ = child.Signal(s) // it may have ended
		}
	}()
	return child.Wait()
}

// exitSignal is what a shell adds to the number of the signal that ended a program.
const exitSignal = 128

// ExitOf returns how a program ended, and its exit code as a shell gives it.
func ExitOf(state *os.ProcessState) (code int, status syscall.WaitStatus) {
	status, _ = state.Sys().(syscall.WaitStatus)
	if status.Signaled() {
		return exitSignal + int(status.Signal()), status
	}
	return state.ExitCode(), status
}

// EndBy kills this process with the signal that killed its child, so that the calling shell sees the same exit status.
func EndBy(sig syscall.Signal) {
	if !slices.Contains([]syscall.Signal{syscall.SIGINT, syscall.SIGTERM, syscall.SIGHUP, syscall.SIGPIPE, syscall.SIGKILL}, sig) {
		return // Go's runtime handles the others itself
	}
	signal.Reset(sig)
	if syscall.Kill(os.Getpid(), sig) == nil {
		<-time.After(time.Second) // wait for delivery, but not forever, because the signal may be ignored
	}
}

// Become replaces this process by a program. It returns only if that fails.
func Become(program string, argv ...string) (code int) {
	fmt.Fprintf(os.Stderr, "%s: %v\n", program, syscall.Exec(program, argv, os.Environ()))
	return exitNotRun
}

// exitNotRun is a shell's exit code for a program that cannot be run.
const exitNotRun = 126
