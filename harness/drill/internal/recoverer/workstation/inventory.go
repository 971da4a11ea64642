package workstation

import "github.com/etcd-firedrill/firedrill/harness/internal/layout"

// inventory returns Ansible's default inventory, which has the hosts as the group etcd.
func inventory(c *layout.Cluster) string {
	text := "[etcd]\n"
	for _, m := range c.Members {
		text += m.Hostname + "\n"
	}
	return text
}
