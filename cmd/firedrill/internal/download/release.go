package download

import (
	"cmp"
	"fmt"
	"net/url"
	"runtime"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/hint"
	"github.com/etcd-firedrill/firedrill/harness/kubernetes/programs"
	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

// The official servers. Each has a directory for each version.
const (
	KubernetesURL = "https://dl.k8s.io/release"
	CrictlURL     = "https://github.com/kubernetes-sigs/cri-tools/releases/download"
)

// ControlPlane names the programs of a drill without real nodes.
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
			"kubectl version shows your cluster's; leave out a vendor's suffix, such as +k3s1")
	}
	for _, name := range []string{programs.APIServer, "crictl"} {
		if _, err := r.sourceOf(name); err != nil {
			return err
		}
	}
	if runtime.GOOS != "linux" {
		return hint.Add(fmt.Errorf("--kubernetes-version: Kubernetes publishes no servers for %s", runtime.GOOS), "name your own build by --kubernetes-bin")
	}
	return nil
}

func (r Release) tag() string { return "v" + strings.TrimPrefix(r.Version, "v") }

// source is the file on a server that has a program.
type source struct {
	url       *url.URL
	flag      string // that names another server
	isArchive bool
}

func (r Release) sourceOf(name string) (source, error) {
	s := source{flag: "--kubernetes-mirror"}
	server, file := cmp.Or(r.Mirror, KubernetesURL), fmt.Sprintf("%s/bin/linux/%s/%s", r.tag(), runtime.GOARCH, name)
	if name == "crictl" {
		tag := versionPattern.ReplaceAllString(r.Version, "v${1}.0") // cri-tools does not follow Kubernetes' patch releases
		s = source{flag: "--crictl-mirror", isArchive: true}
		server, file = cmp.Or(r.CrictlMirror, CrictlURL), fmt.Sprintf("%s/crictl-%s-linux-%s.tar.gz", tag, tag, runtime.GOARCH)
	}
	base, err := url.Parse(server)
	if err != nil || base.Host == "" || base.Scheme != "https" && base.Scheme != "http" {
		// The error omits the value, because a password in a malformed URL cannot be masked.
		return s, hint.Add(fmt.Errorf("%s is not a URL with https:// or http://", s.flag), "give the URL of the directory that has %s", file)
	}
	s.url = base.JoinPath(file)
	return s, nil
}
