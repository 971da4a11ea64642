//go:build !linux

package port

import "errors"

// Port is a TCP port on 127.0.0.1 that stays reserved for a host.
type Port struct {
	Number  int
	Release func() error
}

// Reserve returns an error, because reserving a port requires Linux.
func Reserve() (*Port, error) {
	return nil, errors.New("reserve a port on 127.0.0.1: only supported on Linux; see `firedrill help mac`")
}
