package workstation

import "github.com/etcd-firedrill/firedrill/harness/internal/layout"

// inventory returns Ansible's default inventory, which has the members' hosts as the group etcd, and the others in none.
func inventory(c *layout.Cluster) (text string) {
	for _, m := range c.Others {
		text += m.Hostname + "\n"
	}
	text += "[etcd]\n"
	for _, m := range c.Members {
		text += m.Hostname + "\n"
	}
	return text
}
