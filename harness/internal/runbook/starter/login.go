package starter

import (
	"strconv"
	"strings"
)

// sshOptions returns ssh's options for the host's user and port, or "" if both are left to ssh's configuration. The words
// need no quoting, because package layout has validated them.
func (m member) sshOptions() string {
	var options []string
	if m.Login.User != "" {
		options = append(options, "-l", m.Login.User)
	}
	if m.Login.Port != 0 {
		options = append(options, "-p", strconv.Itoa(int(m.Login.Port)))
	}
	return strings.Join(options, " ")
}
