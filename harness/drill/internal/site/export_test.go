package site

// SetProvider replaces the provider of the hosts.
func (hs *Hosts) SetProvider(p Provider) { hs.provider = p }
