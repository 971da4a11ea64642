package port

import (
	"errors"
	"fmt"
	"os"
	"sync"

	"golang.org/x/sys/unix"
)

// Port is a TCP port on 127.0.0.1 that stays reserved for a host, even while nothing listens on it. It is held by a socket that
// is bound but not listening. Connections are refused as usual, and the kernel does not hand the port out as a free one. A
// program that binds it explicitly with SO_REUSEADDR, as a container engine does, can still listen on it.
type Port struct {
	Number  int
	Release func() error
}

// Reserve reserves a free port.
func Reserve() (*Port, error) {
	socket, err := unix.Socket(unix.AF_INET, unix.SOCK_STREAM|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return nil, fmt.Errorf("reserve a port on 127.0.0.1: %w", os.NewSyscallError("socket", err))
	}
	number, err := bindAnyPort(socket)
	if err != nil {
		return nil, fmt.Errorf("reserve a port on 127.0.0.1: %w", errors.Join(err, unix.Close(socket)))
	}
	return &Port{Number: number, Release: sync.OnceValue(func() error { return unix.Close(socket) })}, nil
}

func bindAnyPort(socket int) (int, error) {
	// Bind before setting SO_REUSEADDR, so that the kernel does not pick a port that is already reserved.
	if err := unix.Bind(socket, &unix.SockaddrInet4{Addr: [4]byte{127, 0, 0, 1}}); err != nil {
		return 0, os.NewSyscallError("bind", err)
	}
	if err := unix.SetsockoptInt(socket, unix.SOL_SOCKET, unix.SO_REUSEADDR, 1); err != nil {
		return 0, os.NewSyscallError("setsockopt", err)
	}
	name, err := unix.Getsockname(socket)
	if err != nil {
		return 0, os.NewSyscallError("getsockname", err)
	}
	inet, ok := name.(*unix.SockaddrInet4)
	if !ok {
		return 0, fmt.Errorf("the kernel bound to %v", name)
	}
	return inet.Port, nil
}
