package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/usage"
	"github.com/etcd-firedrill/firedrill/fixtures/embedded"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/container"
	"github.com/etcd-firedrill/firedrill/harness/hint"
	"github.com/etcd-firedrill/firedrill/harness/pods"
	"github.com/etcd-firedrill/firedrill/harness/process"
)

// place is where the user wants hosts to come from.
type place struct {
	runtime string // auto, process, container, kubernetes
	image   string
	etcdBin string // see etcdBin
	upgrade bool   // a scenario upgrades etcd
	pods    pods.Options
	typed   *pflag.FlagSet // all of the command's
}

// flags adds the flags of every command that starts hosts.
func (p *place) flags(c *cobra.Command) {
	f := c.Flags()
	p.typed = f
	f.StringVar(&p.runtime, "runtime", "auto", "`where` the hosts run: process, container, kubernetes or auto")
	f.StringVar(&p.image, "image", "", "container runtime: take etcd from the image `ref`; kubernetes runtime: firedrill's own image")
	f.Var((*etcdBin)(&p.etcdBin), "etcd-bin", "process runtime: take etcd, etcdctl and etcdutl from `dir`; m2=dir is for m2 alone. A second dir is the version to upgrade to")
	podFlags(f, &p.pods)
	usage.Complete(c, "runtime", runtimeNames...)
}

// runtimeNames are the values of --runtime.
var runtimeNames = []string{"auto", "process", "container", "kubernetes"}

// valid returns an error for flags that contradict each other, or that etcd does not have.
func (p place) valid() error {
	switch {
	case !slices.Contains(runtimeNames, p.runtime):
		return usage.Unknown("runtime", p.runtime, runtimeNames, "--runtime takes auto, process, container or kubernetes")
	case p.image != "" && p.etcdBin != "":
		return hint.Add(errors.New("--image is for containers and --etcd-bin for processes: both were given"), "give one of them")
	case p.image != "" && p.runtime == "process":
		return hint.Add(errors.New("--image needs containers, but --runtime process was given"), "--etcd-bin gives the process runtime other binaries")
	case p.etcdBin != "" && p.runtime == "kubernetes":
		return hint.Add(errors.New("--etcd-bin needs processes, but --runtime kubernetes was given"), "hosts that are pods run the etcd in firedrill")
	case p.etcdBin != "" && p.runtime == "container":
		return hint.Add(errors.New("--etcd-bin needs processes, but --runtime container was given"), "--image gives the container runtime another etcd")
	}
	return errors.Join(p.onlyForPods(), p.checkEtcdArgs())
}

// newRuntime returns the runtime, and why it was chosen if the user did not name it.
func newRuntime(ctx context.Context, p place) (rt harness.Runtime, why string, err error) {
	if err := embedded.Static(); err != nil {
		return nil, "", err
	}
	name := p.runtime
	if name == "auto" {
		name, why = automatic(ctx, p)
	}
	switch name {
	case "container":
		rt, err = container.New(ctx, container.Options{Image: p.image})
	case "kubernetes":
		rt, err = pods.New(ctx, p.podOptions())
	default:
		rt, err = process.New(etcdBin(p.etcdBin).options(p.upgrade))
	}
	if err != nil && why != "" {
		err = fmt.Errorf("use the %s runtime (%s): %w", name, why, err)
	}
	if err == nil {
		removeKilled(ctx, rt, os.Stderr)
	}
	return rt, why, err
}

// removeKilled begins to remove what killed drills left behind, and says so. A new drill does not wait for that.
func removeKilled(ctx context.Context, rt harness.Runtime, told io.Writer) {
	lines := process.RemoveKilled(ctx)
	if engine, ok := rt.(*container.Runtime); ok {
		lines = append(lines, engine.RemoveKilled(ctx)...)
	}
	for _, line := range lines {
		fmt.Fprintln(told, line)
	}
}

func automatic(ctx context.Context, p place) (name, why string) {
	switch {
	case p.image != "":
		return "container", "because of --image"
	case p.etcdBin != "":
		return "process", "because of --etcd-bin"
	}
	engine, err := container.Available(ctx)
	if errors.Is(err, container.ErrChosen) || errors.Is(err, container.ErrUnfit) {
		reason, _, _ := strings.Cut(err.Error(), "\n")
		return "process", "because " + reason
	}
	if err != nil {
		return "process", "because no Docker engine answers"
	}
	return "container", "because " + engine + " answers"
}

// sweep removes what killed drills left behind, on both runtimes. Without a container engine
// it says so: containers can be removed when the engine runs again.
func sweep(ctx context.Context, told io.Writer) ([]string, error) {
	lines, err := process.Sweep(ctx, "")
	if _, absent := container.Available(ctx); absent != nil && !errors.Is(absent, container.ErrUnfit) {
		fmt.Fprintf(told, "containers were not checked: %v\n", absent)
		return lines, err
	}
	more, cerr := container.Sweep(ctx)
	return append(lines, more...), errors.Join(err, cerr)
}
