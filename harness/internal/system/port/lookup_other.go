//go:build !linux

package port

import (
	"errors"
	"net/netip"
)

// LookupSocket fails, because it needs Linux.
func LookupSocket(_, _ netip.AddrPort) (Socket, error) {
	return Socket{}, errors.New("only Linux reports the owner of a socket")
}
