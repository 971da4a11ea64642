package drill

import (
	"maps"
	"os"
	"path/filepath"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/password"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/userdir"
)

// InputsHaveSecret reports whether a drill would mask a part of these inputs: the runbook in Options.RunbookName with its options,
// the cluster, files by their directory, and the values of other options. Each may be absent.
func InputsHaveSecret(o Options, files map[string][]string, values []string) bool {
	source := ownText(textOf(o.RunbookName))
	dirs := listed(files)
	cluster, _ := loadLayout(harness.Scenario{}, o) // the files of an invalid cluster are searched too

	masker := new(password.Masker)
	runbook.Options(o.Runbook).LearnSecrets(masker, source)
	masker.LearnArguments(values)
	if cluster != nil {
		cluster.LearnSecrets(masker)
	}
	learnFiles(masker, dirs)
	return masker.HasValues() || !slices.Equal(masker.Args(values), values)
}

// listed describes the files that exist.
func listed(files map[string][]string) (dirs []userdir.Copy) {
	for _, path := range slices.Sorted(maps.Keys(files)) {
		resolved, err := userdir.Resolve(path)
		if err != nil {
			continue // a built-in cluster has no directory
		}
		dir := userdir.Copy{Dir: resolved}
		for _, name := range files[path] {
			if info, err := os.Stat(filepath.Join(resolved, name)); err == nil {
				dir.Files = append(dir.Files, userdir.File{Name: name, Mode: info.Mode(), Size: info.Size()})
			}
		}
		dirs = append(dirs, dir)
	}
	return dirs
}
