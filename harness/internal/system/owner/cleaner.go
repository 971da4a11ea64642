//go:build unix

package owner

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"runtime"
	"sync"
	"syscall"
	"time"
)

// Cleaner names a way to remove what a killed drill has left. See Owner.CleanIfKilled.
type Cleaner string

// cleanerProgram is the name under which this program runs as a Cleaner. Its arguments are the Cleaner, the base and the drill.
const cleanerProgram = "firedrill-watchdog"

// cleanLimit is how long a Cleaner may take.
const cleanLimit = 5 * time.Minute

// offered has the Cleaners that this program can run.
var offered sync.Map

// Main runs clean and never returns, if args, the full command line, select this Cleaner. Call it at the start of main.
func (c Cleaner) Main(args []string, clean func(ctx context.Context, base, drill string) error) {
	offered.Store(c, true)
	if len(args) != 4 || args[0] != cleanerProgram || args[1] != string(c) {
		return
	}
	base := args[2]
	drill := args[3]
	signal.Ignore(syscall.SIGTERM, syscall.SIGINT, syscall.SIGHUP) // systemd sends SIGTERM to the rest of a service that has died
	_, _ = io.Copy(io.Discard, os.Stdin)                           // the input ends with the owner's process

	if cleanIfKilled(base, drill, clean) != nil {
		os.Exit(1) // the lock stays, so the next drill tries again
	}
	os.Exit(0)
}

func cleanIfKilled(base, drill string, clean func(ctx context.Context, base, drill string) error) error {
	ctx, cancel := context.WithTimeout(context.Background(), cleanLimit)
	defer cancel()
	for poll := time.Tick(50 * time.Millisecond); ctx.Err() == nil; <-poll {
		switch FateOf(base, drill) {
		case Living: // the kernel may close the pipe before the lock
		case Killed:
			return clean(ctx, base, drill)
		default:
			return nil
		}
	}
	return ctx.Err()
}

// CleanIfKilled starts a process that runs the Cleaner if this process dies before Release. Further calls do nothing, and
// so does a call in a program that has not called the Cleaner's Main.
func (o *Owner) CleanIfKilled(c Cleaner) (err error) {
	if _, ok := offered.Load(c); !ok || o.cleaner != nil {
		return nil
	}
	defer func() {
		if err != nil {
			err = fmt.Errorf("start the watchdog that erases the data if firedrill is killed: %w", err)
		}
	}()

	program := "/proc/self/exe" // the file may have been replaced
	if runtime.GOOS != "linux" {
		if program, err = os.Executable(); err != nil {
			return err
		}
	}
	cmd := &exec.Cmd{Path: program, Args: []string{cleanerProgram, string(c), o.base, o.drill}}
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true} // it must survive a signal to our process group
	if _, err := cmd.StdinPipe(); err != nil {           // cmd keeps the pipe open until Wait
		return err
	}
	if err := cmd.Start(); err != nil {
		return err
	}
	o.cleaner = cmd
	return nil
}

func (o *Owner) stopCleaner() {
	if o.cleaner != nil {
		_ = o.cleaner.Process.Kill() // it may have been killed before
		_ = o.cleaner.Wait()         // the error only reports the kill
		o.cleaner = nil
	}
}
