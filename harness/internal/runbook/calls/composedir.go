package calls

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout/dockerconfig"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
)

// checkProject records a Compose call that will not find etcd's project, because it runs in the wrong directory.
func (r *reader) checkProject(call shellscan.EngineCall) {
	etcd := r.cluster.Members[0].Container
	if etcd == nil || etcd.Compose == nil {
		return
	}
	if call.Compose && call.Verb != "version" && r.missesProject(call) {
		dirs := append(r.cluster.DirsWith(call.Global.Value("-f", "--file")), path.Dir(etcd.Source))
		r.found.Misplaced = append(r.found.Misplaced, Misplaced{Dirs: dirs})
	}
}

// missesProject reports whether a Compose call finds no Compose file, or uses the runbook's copy as its project directory.
func (r *reader) missesProject(call shellscan.EngineCall) bool {
	file := call.Global.Value("-f", "--file")
	if file == "" && r.namesProjectOtherwise(call) {
		return false
	}
	dir := r.shell.Absolute(cmp.Or(call.Global.Value("--project-directory"), path.Dir(file)))
	switch {
	case strings.Contains(dir+file, shellscan.Unknown), file == "-":
		return false
	case strings.HasPrefix(dir+"/", r.start.Dir+"/"):
		return true
	case dir != r.workdir() && dir != path.Dir(r.start.Dir): // the runbook chose this directory explicitly
		return false
	case file != "":
		return !r.mayExist(r.shell.Absolute(file))
	}

	// Compose also searches the parent directories, and a .env may name its files.
	for ; dir != "/"; dir = path.Dir(dir) {
		if r.mayExist(dir+"/.env") || slices.ContainsFunc(dockerconfig.ComposeFiles, func(name string) bool { return r.mayExist(dir + "/" + name) }) {
			return false
		}
	}
	return true
}

func (r *reader) namesProjectOtherwise(call shellscan.EngineCall) bool {
	return slices.Contains(r.start.Variables, "COMPOSE_FILE") || path.IsAbs(r.shell.Latest("COMPOSE_FILE")) || call.Verb == "ls"
}

func (r *reader) mayExist(at string) bool {
	return r.machineFile(at).Path != "" || r.found.Installs[path.Base(at)] != nil
}
