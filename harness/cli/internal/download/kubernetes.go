package download

import (
	"cmp"
	"context"
	"fmt"
	"runtime"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/kube/programs"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// The official servers. Each has a directory for each version.
const (
	KubernetesURL = "https://dl.k8s.io/release"
	CrictlURL     = "https://github.com/kubernetes-sigs/cri-tools/releases/download"
)

// ControlPlane lists the binaries that --kubernetes requires without --cluster.
var ControlPlane = []string{programs.APIServer, programs.ControllerManager, programs.Scheduler}

// Release is a version of Kubernetes, and the servers that have it.
type Release struct {
	Version      string // with or without the v
	Mirror       string // replaces KubernetesURL
	CrictlMirror string // replaces CrictlURL
}

// versionPattern captures the major and minor version.
var versionPattern = lazyregexp.New(`^v?(\d+\.\d+)\.\d+(?:-(?:alpha|beta|rc)\.\d+)?$`)

// Validate returns an error if the version or a mirror is malformed, or if the programs cannot run on this system.
func (r Release) Validate() error {
	if !versionPattern.MatchString(r.Version) {
		return hint.Add(fmt.Errorf("--kubernetes-version must be a version such as v1.34.1, got %q", r.Version),
			"kubectl version shows your cluster's version; omit any vendor suffix, such as +k3s1")
	}
	for _, name := range []string{programs.APIServer, "crictl"} {
		if _, err := r.sourceOf(name); err != nil {
			return err
		}
	}
	if runtime.GOOS != "linux" {
		return hint.Add(fmt.Errorf("--kubernetes-version: Kubernetes publishes no server binaries for %s", runtime.GOOS),
			"run firedrill in a container, with the `docker run` line of `firedrill help mac`")
	}
	return nil
}

func (r Release) tag() string { return "v" + strings.TrimPrefix(r.Version, "v") }

func (r Release) title() string { return "Kubernetes " + r.tag() }

// Cached returns the release's directory in the cache, and the programs among names that it lacks. It creates nothing.
func (r Release) Cached(names ...string) (dir string, missing []string, err error) {
	return cached(r, names)
}

// Fetch returns a directory with the named programs. It downloads the missing ones, and reports the progress to say.
func (r Release) Fetch(ctx context.Context, names []string, say func(format string, args ...any)) (string, error) {
	return fetch(ctx, r, names, say)
}

func (r Release) sourceOf(name string) (source, error) {
	if name == "crictl" {
		tag := versionPattern.ReplaceAllString(r.Version, "v${1}.0") // cri-tools does not follow Kubernetes' patch releases
		file := fmt.Sprintf("%s/crictl-%s-linux-%s.tar.gz", tag, tag, runtime.GOARCH)
		return source{flag: "--crictl-mirror", archiveDir: "."}.at(cmp.Or(r.CrictlMirror, CrictlURL), file)
	}
	file := fmt.Sprintf("%s/bin/linux/%s/%s", r.tag(), runtime.GOARCH, name)
	return source{flag: "--kubernetes-mirror"}.at(cmp.Or(r.Mirror, KubernetesURL), file)
}
