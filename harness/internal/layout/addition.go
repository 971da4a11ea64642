package layout

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/text/yamlfile"
)

// Addition is new content for a cluster's directory.
type Addition struct {
	Files    map[string]string // by their paths in the directory
	Settings string            // lines for the end of cluster.yaml
}

// Check returns an error if the addition would replace or hide a file, or damage cluster.yaml.
func (a Addition) Check(c *Cluster) error {
	for _, name := range slices.Sorted(maps.Keys(a.Files)) {
		_, onNode, _ := strings.Cut(name, "/")
		if _, err := os.Lstat(filepath.Join(c.Name, name)); !errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("%s already exists", path.Join(c.Name, name))
		}
		hasSameName := func(f File) bool { // systemd finds a unit in several directories
			return f.Path == "/"+onNode || (strings.Contains(onNode, "/systemd/") && path.Base(f.Path) == path.Base(name))
		}
		for _, m := range c.Hosts() {
			if at := slices.IndexFunc(m.Files, hasSameName); at >= 0 {
				return fmt.Errorf("%s already has %s", m.Hostname, m.Files[at].Path)
			}
		}
	}

	if info, err := os.Lstat(c.settingsPath()); err == nil && !info.Mode().IsRegular() {
		return fmt.Errorf("%s is a link", c.settingsPath())
	}
	if _, err := yamlfile.Read(strings.NewReader(c.given.file.text() + a.Settings)); err != nil {
		return fmt.Errorf("no key can be appended to %s: %w", c.settingsPath(), err)
	}
	return nil
}

// Write changes cluster.yaml last, so that it never names a missing file.
func (a Addition) Write(c *Cluster) error {
	for name, text := range a.Files {
		file := filepath.Join(c.Name, name)
		if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
			return err
		}
		if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
			return err
		}
	}

	file, err := os.OpenFile(c.settingsPath(), os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o644)
	if err != nil {
		return err
	}
	_, err = file.WriteString(a.Settings)
	return errors.Join(err, file.Close())
}

func (c *Cluster) settingsPath() string {
	return filepath.Join(c.Name, cmp.Or(c.SettingsFile, settingsFile))
}
