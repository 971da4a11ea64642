//go:build !linux

package socketowner

import (
	"errors"
	"net/netip"
)

// Lookup fails, because it needs Linux.
func Lookup(_, _ netip.AddrPort) (Socket, error) {
	return Socket{}, errors.New("only Linux reports the owner of a socket")
}
