package preview

import (
	"context"
	"fmt"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wholefile"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// nodePrograms are in /usr/bin of a Kubernetes node.
var nodePrograms = []string{"kubectl", "kubeadm", "kubelet", "containerd", "ctr"}

// programSet has programs, by name and by path.
type programSet map[string]bool

// add records programs in a directory.
func (s programSet) add(dir string, names ...string) {
	for _, name := range names {
		s[name] = true
		s[path.Join(dir, name)] = true
		s[path.Join(strings.TrimPrefix(dir, "/usr"), name)] = true // Debian's /bin is /usr/bin
	}
}

// knownPrograms returns the hosts' programs that are known without asking their image.
func (r *review) knownPrograms() programSet {
	s := programSet{}
	s.add("/usr/bin", r.images.Host.Programs...)
	s.add("/usr/sbin", r.images.Host.Programs...)
	s.add("/usr/local/bin", "firedrill")
	if slices.ContainsFunc(r.cluster.Hosts(), layout.Member.HasKubelet) {
		s.add("/usr/bin", "crictl")
		s.add("/usr/local/bin", "crictl")
	}
	if r.cluster.Kubernetes != nil {
		s.add("/usr/bin", nodePrograms...)
		s.add("/usr/sbin", "runc")
	}
	if r.cluster.Dockerd != nil {
		s.add("/usr/bin", "docker", "docker-compose")
		s.add("/usr/local/bin", "docker", "docker-compose")
	}
	for _, member := range r.cluster.Hosts() {
		s.addTools(member)
		s.addFiles(member.Files)
	}
	return s
}

// addTools records etcd's programs on a host.
func (s programSet) addTools(host layout.Member) {
	s.add(path.Dir(host.Program), path.Base(host.Program))
	for _, tool := range host.Tools() {
		s.add(path.Dir(tool), path.Base(tool))
	}
	if host.System.Tools == nil {
		s.add(layout.ToolDir, "etcd", "etcdctl", "etcdutl")
		s.add(path.Dir(host.Program), "etcdctl", "etcdutl")
	}
}

func (s programSet) addFiles(files []layout.File) {
	for _, f := range files {
		if dir := path.Dir(f.Path); f.Mode&0o111 != 0 || strings.HasSuffix(dir, "bin") {
			s.add(dir, path.Base(f.Path))
		}
		s[f.Path] = true
	}
}

// absentFromImage returns the programs in names that the hosts' image does not contain. If the image is not available to run,
// it returns all of them.
func (r *review) absentFromImage(ctx context.Context, names []string) []string {
	image := r.images.Host
	if len(names) == 0 || image.Run == nil {
		return names
	}
	const printFound = `for name; do if command -v "$name" >/dev/null; then echo "$name"; fi; done`
	names = slices.Compact(slices.Sorted(slices.Values(names)))
	found, code, err := image.Run(ctx, realhost.Command{Argv: append([]string{"/bin/sh", "-c", printFound, "sh"}, names...)})
	if err == nil && code != 0 {
		err = fmt.Errorf("exit status %d: %s", code, words.LastLine(found))
	}
	if err != nil {
		r.unchecked("the programs in an image: %v", err)
		return nil
	}
	return slices.DeleteFunc(names, func(name string) bool { return slices.Contains(strings.Split(found, "\n"), name) })
}

// dockerfileNames reports whether the cluster's Dockerfile names a program outside a comment.
func (r *review) dockerfileNames(program string) bool {
	if r.cluster.BuildDir == "" {
		return false
	}
	text, _ := wholefile.Read(filepath.Join(r.cluster.BuildDir, "Dockerfile")) // the build reports an error
	return lazyregexp.New(`(?m)^[^#\n]*\b` + regexp.QuoteMeta(program) + `\b`).Match(text)
}
