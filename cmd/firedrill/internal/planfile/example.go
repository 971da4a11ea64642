package planfile

import (
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/harness/hint"
)

//go:embed example
var example embed.FS

// The paths that the example's plan names.
const (
	schemaFile = "firedrill.schema.json"
	clusterDir = "cluster"
)

// copies has the files of the example, by the path at which they are written.
var copies = map[string]string{
	Name:                              Name,
	"runbooks/restore.sh":             "restore.sh",
	"runbooks/replace-member.sh":      "replace-member.sh",
	".github/workflows/firedrill.yml": "github.yml",
}

// WriteExample writes a plan with all that it needs into a directory, and returns their names. If one of them exists, it
// writes nothing.
func WriteExample(dir string, schema []byte) (names []string, err error) {
	files := map[string][]byte{schemaFile: schema}
	for name, source := range copies {
		if files[name], err = example.ReadFile("example/" + source); err != nil {
			return nil, err
		}
	}
	names = append(slices.Sorted(maps.Keys(files)), clusterDir)
	for _, name := range names {
		switch _, err := os.Lstat(filepath.Join(dir, name)); {
		case err == nil:
			return nil, hint.Add(fmt.Errorf("%s exists already, so nothing was written", filepath.Join(dir, name)), "name a new directory: firedrill init DIR")
		case !errors.Is(err, fs.ErrNotExist):
			return nil, err
		}
	}
	for name, content := range files {
		to, mode := filepath.Join(dir, name), fs.FileMode(0o644)
		if path.Ext(name) == ".sh" {
			mode = 0o755
		}
		if err := os.MkdirAll(filepath.Dir(to), 0o755); err != nil {
			return nil, err
		}
		if err := os.WriteFile(to, content, mode); err != nil {
			return nil, err
		}
	}
	return names, drill.WriteCluster(filepath.Join(dir, clusterDir), "systemd")
}
