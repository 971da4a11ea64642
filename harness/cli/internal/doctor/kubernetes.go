package doctor

import (
	"cmp"
	"context"
	"time"

	"github.com/etcd-firedrill/firedrill/harness/cli/internal/download"
	"github.com/etcd-firedrill/firedrill/harness/internal/kube/programs"
	"github.com/etcd-firedrill/firedrill/harness/rehearse"
)

// versionTimeout bounds `kube-apiserver --version`.
const versionTimeout = 30 * time.Second

func (o Options) checkKubernetes(ctx context.Context) (controlPlane, apiServer Finding) {
	dir, controlPlane := o.checkPrograms(ctx, programs.Find, download.ControlPlane)
	dir = cmp.Or(o.KubernetesBin, dir) // a rehearsal needs only kube-apiserver there
	if o.Release.Version != "" {
		dir, _ = o.checkDownloaded(programs.APIServer)
	}
	if dir == "" {
		return controlPlane, controlPlane
	}
	ctx, cancel := context.WithTimeout(ctx, versionTimeout)
	defer cancel()
	version, err := rehearse.CheckAPIServer(ctx, dir)
	if err != nil {
		return controlPlane, fromError(Blocked, err)
	}
	return controlPlane, ready("kube-apiserver " + version + " runs in its sandbox")
}

// finder is programs.Find or programs.FindForNodes.
type finder func(ctx context.Context, dir string, say func(string, ...any)) (string, error)

// checkPrograms looks for Kubernetes' programs as a drill does. It returns their directory if they are ready.
func (o Options) checkPrograms(ctx context.Context, find finder, names []string) (string, Finding) {
	if o.Release.Version != "" {
		return o.checkDownloaded(names...)
	}
	dir, err := FindBuilt(ctx, find, o.KubernetesBin)
	switch {
	case err != nil:
		return "", fromError(Blocked, err)
	case dir == "":
		return "", untried("the first drill must build the Kubernetes binaries",
			"the build requires Go and takes minutes; --kubernetes-version downloads the binaries instead")
	}
	return dir, ready("the binaries are in " + dir)
}

func (o Options) checkDownloaded(names ...string) (string, Finding) {
	dir, missing, err := o.Release.Cached(names...)
	switch {
	case err != nil:
		return "", fromError(Blocked, err)
	case len(missing) > 0:
		return "", untried("the first drill must download Kubernetes "+o.Release.Version, "the download requires internet access or --kubernetes-mirror")
	}
	return dir, ready("the binaries are in " + dir)
}

// FindBuilt calls find, but returns "" instead of building. It cancels find when that announces the build.
func FindBuilt(ctx context.Context, find finder, given string) (string, error) {
	finding, cancel := context.WithCancel(ctx)
	defer cancel()
	dir, err := find(finding, given, func(string, ...any) { cancel() })
	if finding.Err() != nil {
		return "", ctx.Err()
	}
	return dir, err
}
