package runtimetest

import (
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"syscall"
	"time"
)

// programName is the file name under which the test binary acts as a helper program on a host.
const programName = "firedrill-test-program"

// program runs the helper if args selects it. `parent ADDRESS` starts `listen ADDRESS` as a child and waits for it, `dial
// ADDRESS` succeeds if it can connect, and `die SIGNAL` kills itself with the signal.
func program(args []string) (ran bool) {
	if len(args) != 3 || filepath.Base(args[0]) != programName {
		return false
	}
	if err := programmed(args[0], args[1], args[2]); err != nil {
		fmt.Fprintln(os.Stderr, args, err)
		os.Exit(1)
	}
	return true
}

func programmed(self, verb, argument string) error {
	switch verb {
	case "parent":
		child := exec.Command(self, "listen", argument)
		// With all three streams set, a host needs no /dev/null.
		child.Stdin = os.Stdin
		child.Stdout = os.Stdout
		child.Stderr = os.Stderr
		return child.Run()
	case "listen":
		l, err := net.Listen("tcp", argument)
		if err != nil {
			return err
		}
		for {
			conn, err := l.Accept()
			if err != nil {
				return err
			}
			_ = conn.Close()
		}
	case "dial":
		conn, err := net.Dial("tcp", argument)
		if err != nil {
			return err
		}
		return conn.Close()
	case "die":
		n, err := strconv.Atoi(argument)
		if err != nil {
			return err
		}
		if err := syscall.Kill(os.Getpid(), syscall.Signal(n)); err != nil {
			return err
		}
		<-time.After(10 * time.Second) // another thread may handle the signal after kill has returned
		return errors.New("it lives on")
	}
	return fmt.Errorf("there is no verb %s", verb)
}
