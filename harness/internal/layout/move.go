package layout

import (
	"net/netip"
	"strings"
)

// At returns a copy of the member with a new IP address, which also replaces the old address in its URLs. URLs with a host
// name, files and flags are unchanged.
func (m Member) At(address netip.Addr) Member {
	follow := strings.NewReplacer("//"+m.Address.String()+":", "//"+address.String()+":").Replace
	m.Address = address
	m.PeerURL = follow(m.PeerURL)
	m.ClientURL = follow(m.ClientURL)
	return m
}
