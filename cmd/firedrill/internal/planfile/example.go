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

	"github.com/etcd-firedrill/firedrill/fixtures/embedded"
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
	return names, writeCluster(filepath.Join(dir, clusterDir))
}

// writeCluster writes a built-in cluster. Its nodes run the etcd in firedrill, so that the example needs no download.
func writeCluster(dir string) error {
	if err := drill.WriteCluster(dir, "systemd"); err != nil {
		return err
	}
	file, err := os.OpenFile(filepath.Join(dir, "cluster.yaml"), os.O_WRONLY|os.O_APPEND, 0)
	if err != nil {
		return err
	}
	_, err = fmt.Fprintf(file, "\n# The version of etcd on your nodes, as `etcd --version` prints it.\netcd-version: %s\n", embedded.Version)
	return errors.Join(err, file.Close())
}
