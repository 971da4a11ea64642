package clusterimport

import (
	"cmp"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"reflect"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/files"
)

// update collects the changes to a directory, so that nothing is written before everything is compared.
type update struct {
	settings []settingEdit
	written  []layout.File
	removed  []string // files and nodes' directories, relative to the cluster's
	baseline baseline
}

// set changes a key of cluster.yaml. The value "" removes it.
func (u *update) set(value any, keys ...string) {
	u.settings = append(u.settings, settingEdit{keys, value})
}

func (u *update) setFact(f fact, hostname string, value any) {
	keys := strings.Split(f.key, ".")
	if !f.isGlobal {
		keys = append([]string{"hosts", hostname}, keys...)
	}
	u.set(value, keys...)
}

// shareSettings moves an edit to the top of cluster.yaml if every node gets it.
func (u *update) shareSettings(nodes int) {
	edits := slices.Clone(u.settings)
	for i, edit := range edits {
		keys := edit.sharedKeys()
		same := slices.DeleteFunc(slices.Clone(edits), func(other settingEdit) bool {
			return !slices.Equal(other.sharedKeys(), keys) || !reflect.DeepEqual(other.value, edit.value)
		})
		if keys != nil && len(same) == nodes {
			u.settings[i].value = ""
			u.set(edit.value, keys...)
		}
	}
}

// sharedKeys returns the top-level keys that a host's key overrides, or nil.
func (e settingEdit) sharedKeys() []string {
	if len(e.keys) > 2 && (e.keys[2] == "system" || e.keys[2] == "docker-start" || e.keys[2] == operatorKey) {
		return e.keys[2:]
	}
	return nil
}

// write applies the update. Each file is replaced atomically, and the baseline last. After a failure, a file therefore matches
// either the baseline or its node, and is not mistaken for the user's edit.
func (c *comparison) write() error {
	dir := c.options.Dir
	proposals, err := proposeJobs(c.nodes, c.starterTimer())
	if err != nil {
		return err
	}
	c.update.baseline.Proposals = proposals
	imported, err := c.update.baseline.encode()
	if err != nil {
		return err
	}

	if err := c.writeSettings(proposals); err != nil {
		return err
	}
	for _, f := range c.update.written {
		if err := writeNodeFile(dir, f); err != nil {
			return err
		}
	}
	for _, name := range c.update.removed {
		if err := os.RemoveAll(filepath.Join(dir, name)); err != nil {
			return err
		}
	}
	return replaceFile(filepath.Join(dir, layout.BaselineFile), 0o600, imported)
}

func (c *comparison) writeSettings(proposals []string) error {
	old, err := c.dir.Settings.Whole()
	if err != nil {
		return err
	}
	c.update.shareSettings(len(c.nodes))
	text, err := editSettings(string(old.Content), c.update.settings)
	if err != nil {
		return fmt.Errorf("edit %s: %w", settingsFile, err)
	}
	text = c.renewProposals(text, proposals)
	if text == string(old.Content) {
		return nil
	}

	name := filepath.Join(c.options.Dir, cmp.Or(old.From, settingsFile))
	mode := fs.FileMode(0o644)
	if info, err := os.Stat(name); err == nil {
		mode = info.Mode().Perm()
		if name, err = filepath.EvalSymlinks(name); err != nil {
			return err
		}
	}
	return replaceFile(name, mode, []byte(text))
}

// writeNodeFile writes a file, unless a symlink leads its path out of the directory.
func writeNodeFile(dir string, f layout.File) error {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return err
	}
	defer root.Close()
	if err := root.MkdirAll(path.Dir(f.From), 0o700); err != nil {
		return err
	}
	return replaceFile(filepath.Join(dir, f.From), f.Mode, f.Content)
}

func replaceFile(name string, mode fs.FileMode, content []byte) error {
	return files.Replace(name, mode, func(w io.Writer) error {
		_, err := w.Write(content)
		return err
	})
}
