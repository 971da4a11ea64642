package firstboot

import (
	"fmt"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

// users returns the users that log in on a machine, and may use sudo.
func (s SSH) users(m layout.Member) []string {
	if m.Login.User == "" || m.Login.User == s.User {
		return []string{s.User}
	}
	return []string{s.User, m.Login.User}
}

// ports returns the ports of a machine's sshd. A second one takes the place of a port that is forwarded to the user's node.
func (s SSH) ports(m layout.Member) []uint16 {
	if m.Login.Port == 0 || m.Login.Port == s.Port {
		return []uint16{s.Port}
	}
	return []uint16{s.Port, m.Login.Port}
}

// formatEach formats each value, and concatenates the results.
func formatEach[T any](format string, values []T) (text string) {
	for _, value := range values {
		text += fmt.Sprintf(format, value)
	}
	return text
}
