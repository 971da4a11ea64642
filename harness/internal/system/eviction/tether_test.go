//go:build unix

package eviction

import (
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"syscall"
	"testing"
	"time"
)

// scriptVariable makes the test binary a parent that runs this script.
const scriptVariable = "FIREDRILL_TEST_TETHERED_SCRIPT"

func init() {
	script := os.Getenv(scriptVariable)
	if script == "" {
		return
	}

	cmd := exec.Command("/bin/sh", "-c", script)
	cmd.Stdout = os.Stdout
	wait, err := start(cmd)
	if err != nil {
		os.Exit(1)
	}
	fmt.Println("tethered")
	if wait() != nil {
		os.Exit(1)
	}
	os.Exit(0)
}

func TestBackgroundJobsEnd(t *testing.T) {
	for _, c := range []struct {
		name   string
		script string
		kill   bool
	}{
		{name: "when the program ends", script: "sleep 120 & echo started"},
		{name: "when the parent is killed", script: "sleep 120 & echo started; wait", kill: true},
	} {
		t.Run(c.name, func(t *testing.T) {
			// Every process inherits this pipe, so its end shows that all of them have ended.
			output, theirEnd, err := os.Pipe()
			if err != nil {
				t.Fatal(err)
			}
			defer output.Close()

			parent := exec.Command(os.Args[0])
			parent.Env = append(os.Environ(), scriptVariable+"="+c.script)
			parent.Stdout = theirEnd
			parent.SysProcAttr = &syscall.SysProcAttr{Setsid: true} // without a terminal
			if err := errors.Join(parent.Start(), theirEnd.Close(), output.SetReadDeadline(time.Now().Add(time.Minute))); err != nil {
				t.Fatal(err)
			}
			defer parent.Wait()

			var first, second string // one line of the parent, and one of the script
			if _, err := fmt.Fscan(output, &first, &second); err != nil {
				t.Fatalf("the script did not start: %v", err)
			}
			if c.kill {
				if err := parent.Process.Kill(); err != nil {
					t.Fatal(err)
				}
			}
			if _, err := io.ReadAll(output); err != nil {
				t.Errorf("a process still has the script's output open, want all of them ended: %v", err)
			}
		})
	}
}

func TestRunReturnsTheExitStatus(t *testing.T) {
	err := RunTethered(exec.Command("/bin/sh", "-c", "exit 7"))

	exit, ok := errors.AsType[*exec.ExitError](err)
	if !ok || exit.ExitCode() != 7 {
		t.Errorf("Run returned %v, want exit status 7", err)
	}
}
