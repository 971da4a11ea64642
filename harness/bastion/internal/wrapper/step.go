//go:build unix

package wrapper

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"syscall"

	"github.com/etcd-firedrill/firedrill/harness/internal/realstep"
)

// hostSocket is the bastion on real hosts and on the workstation: realhost.BastionSocket.
const hostSocket = "/run/firedrill/bastion.sock"

// exitRefused is bastion.CodeRefused.
const exitRefused = 1

// Socket returns the path of the bastion's socket.
func Socket() string { return cmp.Or(os.Getenv(realstep.SocketVariable), hostSocket) }

// Step runs a step, unless the drill refuses it. Without a drill it just runs.
func Step(s realstep.Step, run func() realstep.Result) (code int) {
	conn, err := dial(Socket())
	if err != nil {
		return run().Code
	}
	s.Place = os.Getenv(realstep.PlaceVariable)
	end, refusal := realstep.Begin(conn, os.Getenv(realstep.ByVariable), s)
	if refusal != "" {
		fmt.Fprintln(os.Stderr, "firedrill:", refusal)
		return exitRefused
	}
	result := run()
	if end != nil {
		end(result)
	}
	return result.Code
}

// dial connects to a Unix socket.
func dial(socket string) (*os.File, error) {
	fd, err := syscall.Socket(syscall.AF_UNIX, syscall.SOCK_STREAM, 0)
	if err != nil {
		return nil, err
	}
	syscall.CloseOnExec(fd)
	if err := syscall.Connect(fd, &syscall.SockaddrUnix{Name: socket}); err != nil {
		return nil, errors.Join(err, syscall.Close(fd))
	}
	return os.NewFile(uintptr(fd), socket), nil
}
