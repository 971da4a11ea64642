package layout

import (
	"strconv"

	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// Login has the user and the port that a starter runbook passes to ssh for one host. A zero field is left to ssh's
// configuration, which the command line would override (ssh_config(5)).
type Login struct {
	User string `yaml:"user,omitempty"`
	Port uint16 `yaml:"port,omitempty"` // it may be forwarded to sshd's own port
}

// loginName also matches the users of a directory service, such as ann.lee@corp.example (sssd.conf(5), "full_name_format").
var loginName = lazyregexp.New(`^\w[\w.-]{0,63}(@\w[\w.-]{0,127})?$`)

// IsLoginName reports whether a user of this name can log in on the hosts of a drill.
func IsLoginName(name string) bool { return loginName.MatchString(name) }

// ParsePort returns a port number, or 0 if the text is not one.
func ParsePort(text string) uint16 {
	port, err := strconv.ParseUint(text, 10, 16)
	if err != nil {
		return 0
	}
	return uint16(port)
}

func isPort(text string) bool { return ParsePort(text) != 0 }
