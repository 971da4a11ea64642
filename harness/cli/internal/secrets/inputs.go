package secrets

import (
	"maps"
	"os"
	"path/filepath"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/password"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/secretfiles"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/userdir"
)

// InInputs reports whether a drill would mask a part of these inputs: the runbook in Options.RunbookName with its options,
// the cluster, files by their directory, and the values of other options. Each may be absent.
func InInputs(o drill.Options, files map[string][]string, values []string) bool {
	source, _ := runbook.ReadLocal(o.RunbookName) // a drill reports an unreadable runbook
	dirs := listed(files)

	masker := &password.Masker{Cache: o.Cache}
	runbook.Options(o.Runbook).LearnSecrets(masker, secretfiles.OwnText(source))
	masker.LearnArguments(values)
	if o.Cluster != "" {
		variant := layout.Variant{Nodes: o.Kubernetes, Cache: o.Cache}
		if cluster, _ := variant.View(o.Cluster, o.Members, o.EtcdArgs); cluster != nil { // the files of an invalid cluster are searched too
			cluster.LearnSecrets(masker)
		}
	}
	secretfiles.Learn(masker, dirs)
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
