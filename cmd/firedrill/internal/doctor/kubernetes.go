package doctor

import (
	"cmp"
	"context"
	"time"

	"github.com/etcd-firedrill/firedrill/harness/kubernetes/programs"
	"github.com/etcd-firedrill/firedrill/harness/rehearse"
)

// versionTimeout bounds `kube-apiserver --version`.
const versionTimeout = 30 * time.Second

func (o Options) checkKubernetes(ctx context.Context) (controlPlane, apiServer Finding) {
	dir, err := findBuilt(ctx, o.KubernetesBin)
	switch {
	case err != nil:
		controlPlane = fromError(Blocked, err)
	case dir == "":
		controlPlane = untried("the first drill must build Kubernetes' programs", "that needs Go and takes minutes; --kubernetes-bin names programs that you have")
	default:
		controlPlane = ready("the programs are in " + dir)
	}
	dir = cmp.Or(o.KubernetesBin, dir) // a rehearsal needs only kube-apiserver there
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

// findBuilt is programs.Find, but returns "" instead of building. It cancels Find when that announces the build.
func findBuilt(ctx context.Context, given string) (string, error) {
	finding, cancel := context.WithCancel(ctx)
	defer cancel()
	dir, err := programs.Find(finding, given, func(string, ...any) { cancel() })
	if finding.Err() != nil {
		return "", ctx.Err()
	}
	return dir, err
}
