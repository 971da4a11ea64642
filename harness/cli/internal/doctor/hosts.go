package doctor

import (
	"context"
	"errors"
	"os"

	"github.com/etcd-firedrill/firedrill/fixtures/embedded"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/runtimes"
	"github.com/etcd-firedrill/firedrill/harness/container"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// Hints that suggest a drill. tryDrill works on every runtime without --cluster. tryRealHosts works in system containers
// without a runbook.
const (
	tryDrill     = "try firedrill run etcd-snapshot-restore with the same flags"
	tryRealHosts = "try firedrill run etcd-partition-minority --cluster systemd"
)

func (o Options) checkProcesses() Finding {
	if _, err := o.Hosts.Processes(); err != nil {
		return fromError(Blocked, err)
	}
	if warning := runtimes.MemoryDiskWarning(); warning != nil {
		return fromError(Ready, warning)
	}
	return ready("chroot works, and " + os.TempDir() + " has enough free space")
}

func (o Options) checkEngine(ctx context.Context) (containers, realHosts Finding) {
	engine, err := o.Hosts.Engine(ctx)
	if err != nil {
		return fromError(Blocked, err), fromError(Blocked, err)
	}
	return o.checkContainers(ctx), o.checkRealHosts(ctx, engine)
}

// checkContainers checks the container runtime. The Docker engine has already responded once.
func (o Options) checkContainers(ctx context.Context) Finding {
	name, err := container.Available(ctx)
	if errors.Is(err, container.ErrUnfit) || errors.Is(err, container.ErrChosen) {
		return fromError(Blocked, err)
	}
	if err != nil {
		return untried("the Docker engine responded once, but then timed out for --runtime auto", "--runtime container waits longer for a busy engine")
	}
	if o.Hosts.Image != "" && o.Hosts.Runtime == "container" {
		return untried(name+" is available, but the image "+o.Hosts.Image+" was not checked", tryDrill)
	}
	return ready(name + " is available")
}

// checkRealHosts checks system containers. It never returns Ready, because cgroups and vxlan can be tested only by booting a
// host.
func (o Options) checkRealHosts(ctx context.Context, engine *container.Runtime) Finding {
	image, has, err := engine.FindBaseImage(ctx)
	if err != nil {
		return fromError(Blocked, err)
	}
	advice := tryRealHosts
	if o.Hosts.BaseImage != "" {
		advice += " --base-image " + words.Quote(o.Hosts.BaseImage)
	}
	if !has && o.Hosts.BaseImage == "" {
		return untried("the first drill must pull "+image+" or build it from apt's mirror, which takes minutes", advice)
	}
	if !has {
		return untried("the first drill must pull "+image+" and build the host image, which takes minutes", advice)
	}
	return untried("the Docker engine has "+image+", but cgroups and vxlan can be tested only by starting a host", advice)
}

func (o Options) checkPods(ctx context.Context) Finding {
	if err := embedded.Static(); err != nil {
		return fromError(Blocked, err)
	}
	if !o.ContactCluster {
		return untried("no Kubernetes cluster was contacted", "run firedrill doctor --runtime kubernetes to check your cluster")
	}
	if _, err := o.Hosts.Kubernetes(ctx); err != nil {
		return fromError(Blocked, err)
	}
	return untried("the cluster is reachable, but your permissions, the image and the volumes were not checked", tryDrill)
}

func (o Options) checkFaults(ctx context.Context, parts harness.Faultable, detail string) Finding {
	if err := o.Hosts.Supports(ctx, parts); err != nil {
		return fromError(Blocked, err)
	}
	return ready(detail)
}
