package clusterimport

import (
	"bytes"
	"os"
	"path/filepath"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

// IsImported reports whether an import or an update wrote a cluster directory.
func IsImported(dir string) bool {
	_, err := os.Stat(filepath.Join(dir, layout.BaselineFile))
	text, _ := os.ReadFile(filepath.Join(dir, settingsFile)) // the file is optional
	return err == nil || bytes.Contains(text, []byte(importMark))
}
