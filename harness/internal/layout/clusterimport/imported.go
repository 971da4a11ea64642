package clusterimport

import (
	"bytes"
	"os"
	"path/filepath"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

// IsImported reports whether an import or an update wrote a cluster directory.
func IsImported(c *layout.Cluster) bool {
	_, err := os.Stat(filepath.Join(c.Name, layout.BaselineFile))
	return err == nil || bytes.Contains(c.SettingsText(), []byte(importMark))
}
