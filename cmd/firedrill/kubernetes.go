package main

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/harness/hint"
	"github.com/etcd-firedrill/firedrill/harness/kubernetes/programs"
)

// kubernetesFlags adds the flags of a drill with Kubernetes on its cluster.
func kubernetesFlags(f *pflag.FlagSet, o *drill.Options) {
	f.BoolVar(&o.Kubernetes, "kubernetes", false, "run a real Kubernetes control plane on the cluster, and report what it makes of the recovery")
	f.StringVar(&o.KubernetesBin, "kubernetes-bin", "", "its programs, of any version: a `dir` with kube-apiserver, kube-controller-manager and kube-scheduler "+
		"(default: $"+programs.Variable+", or firedrill's own)")
	f.StringArrayVar(&o.ControllerManagerArgs, "kube-controller-manager-arg", nil, "a `flag` for its kube-controller-manager, --name=value; may be repeated")
}

// findKubernetes finds the programs of the control plane before the first drill, because building them takes long.
func (a *app) findKubernetes(ctx context.Context, jobs []job) error {
	for i := range jobs {
		o := &jobs[i].options
		if !o.Kubernetes {
			return a.withoutKubernetes(*o)
		}
		dir, err := programs.Find(ctx, o.KubernetesBin, a.console.Say)
		if err != nil {
			return err
		}
		o.KubernetesBin = dir
	}
	return nil
}

// withoutKubernetes refuses flags that have no effect without --kubernetes, if they were typed. As defaults they only wait
// for it.
func (a *app) withoutKubernetes(o drill.Options) error {
	for name, given := range map[string]bool{"--kubernetes-bin": o.KubernetesBin != "", "--kube-controller-manager-arg": len(o.ControllerManagerArgs) > 0} {
		if given && !slices.ContainsFunc(a.settings, func(s string) bool { return strings.HasPrefix(s, name+" ") }) {
			return hint.Add(errors.New(name+" is given without --kubernetes"), "add --kubernetes to run a control plane on the cluster")
		}
	}
	return nil
}
