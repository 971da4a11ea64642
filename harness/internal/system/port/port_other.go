//go:build !linux

package port

import "errors"

// Port is a TCP port on 127.0.0.1 that is a host's for good.
type Port struct {
	Number  int
	Release func() error
}

// Reserve would return a port that nobody has, which needs Linux.
func Reserve() (*Port, error) {
	return nil, errors.New("reserve a port on 127.0.0.1: only supported on Linux")
}
