package layout

import (
	"net/netip"
	"strings"
)

// At returns the member at another address. URLs with a name stay as they are, and so do its files and flags.
func (m Member) At(address netip.Addr) Member {
	follow := strings.NewReplacer("//"+m.Address.String()+":", "//"+address.String()+":").Replace
	m.Address = address
	m.PeerURL = follow(m.PeerURL)
	m.ClientURL = follow(m.ClientURL)
	return m
}
