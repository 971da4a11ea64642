package layout

import "slices"

// The programs that starter runbooks call on a node, other than etcd's and its supervisor's.
var (
	RequiredPrograms = []string{"bash", "curl", "flock", "timeout"}
	PodPrograms      = []string{"crictl", "ctr"} // optional, and only for a static Pod
)

func isStarterProgram(name string) bool {
	return slices.Contains(RequiredPrograms, name) || slices.Contains(PodPrograms, name)
}

// Sudo describes whether the ssh user can become root on a node.
type Sudo string

// The values of Sudo. The default is SudoPasswordless.
const (
	SudoPasswordless Sudo = "passwordless"
	SudoPassword     Sudo = "password"
	SudoDenied       Sudo = "denied" // for any other reason, such as requiretty
	SudoMissing      Sudo = "missing"
)

// Fails reports whether `sudo -n` fails.
func (s Sudo) Fails() bool { return s == SudoPassword || s == SudoDenied || s == SudoMissing }

func isSudo(text string) bool {
	s := Sudo(text)
	return s == "" || s == SudoPasswordless || s.Fails()
}

// MembersWhere returns the host names of the members whose system meets a condition.
func (c *Cluster) MembersWhere(is func(System) bool) (hostnames []string) {
	for _, m := range c.Members {
		if is(m.System) {
			hostnames = append(hostnames, m.Hostname)
		}
	}
	return hostnames
}

// MembersWithout returns the host names of the members whose nodes are known to lack a program.
func (c *Cluster) MembersWithout(program string) []string {
	return c.MembersWhere(func(s System) bool { return slices.Contains(s.Missing, program) })
}
