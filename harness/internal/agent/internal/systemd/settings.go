//go:build linux

package systemd

import (
	"os"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/etcdconfig"
)

// settings returns the etcd configuration that the unit would use after a reboot.
func (u unit) settings() (*etcdconfig.Config, error) {
	hostname, _ := os.Hostname()
	return layout.UnitSettings("/", u["Id"], hostname)
}
