package main

import (
	"errors"
	"fmt"
	"regexp"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/etcd-firedrill/firedrill/harness/hint"
	"github.com/etcd-firedrill/firedrill/harness/pods"
)

// clusterFlags adds the flags that choose a Kubernetes cluster, which are those of kubectl.
func clusterFlags(f *pflag.FlagSet, o *pods.Options) {
	f.StringVar(&o.Kubeconfig, "kubeconfig", "", "kubernetes runtime: the kubeconfig `file`; KUBECONFIG names it too")
	f.StringVar(&o.Context, "context", "", "kubernetes runtime: the `context` of the kubeconfig")
	f.StringVar(&o.Namespace, "namespace", "", "kubernetes runtime: the `namespace` for pods; default: that of the context")
}

// podFlags adds the flags of hosts that are pods.
func podFlags(f *pflag.FlagSet, o *pods.Options) {
	clusterFlags(f, o)
	f.StringVar(&o.PullPolicy, "image-pull-policy", "", "kubernetes runtime: `when` to pull the image: Always, IfNotPresent or Never")
	f.StringVar(&o.PullSecret, "image-pull-secret", "", "kubernetes runtime: the `secret` with the login to the image's registry")
	f.StringVar(&o.StorageClass, "storage-class", "", "kubernetes runtime: the storage `class` of the hosts' disks; default: the cluster's")
	f.StringVar(&o.StorageSize, "storage-size", pods.DefaultStorageSize, "kubernetes runtime: the `size` of each host's disk")
	f.StringToStringVar(&o.Requests, "requests", nil, "kubernetes runtime: the `resources` that each host requests, such as cpu=1,memory=2Gi")
	f.StringToStringVar(&o.NodeSelector, "node-selector", nil, "kubernetes runtime: run hosts on nodes with these `labels`, such as disk=ssd")
	f.Lookup("requests").DefValue, f.Lookup("node-selector").DefValue = pods.DefaultRequests, ""
}

// onlyForPods returns an error if a flag of hosts that are pods was typed for others.
func (p place) onlyForPods() (err error) {
	if p.runtime == "kubernetes" || p.typed == nil {
		return nil
	}
	mine := pflag.NewFlagSet("", pflag.ContinueOnError)
	podFlags(mine, &pods.Options{})
	mine.VisitAll(func(f *pflag.Flag) {
		if err == nil && typedFlag(p.typed, f.Name) {
			err = hint.Add(errors.New("--"+f.Name+" is for hosts that are pods"), "add --runtime kubernetes")
		}
	})
	return err
}

// podsTyped returns those flags that were typed for hosts that are pods, for a command that is about such hosts again.
func (p place) podsTyped(flags func(*pflag.FlagSet, *pods.Options)) []string {
	if p.runtime != "kubernetes" {
		return nil
	}
	mine := pflag.NewFlagSet("", pflag.ContinueOnError)
	flags(mine, &pods.Options{})
	var others []string
	p.typed.VisitAll(func(f *pflag.Flag) {
		if mine.Lookup(f.Name) == nil {
			others = append(others, f.Name)
		}
	})
	return typed(p.typed, others...)
}

// clean is the command that removes hosts which were kept.
func (p place) clean() string {
	if p.runtime != "kubernetes" {
		return "firedrill clean"
	}
	return strings.Join(append([]string{"firedrill clean --runtime kubernetes"}, p.podsTyped(clusterFlags)...), " ")
}

// released matches the versions for which there is an image.
var released = regexp.MustCompile(`^v\d+\.\d+\.\d+$`)

// podOptions are the options of the kubernetes runtime.
func (p place) podOptions() pods.Options {
	o := p.pods
	o.Image = p.image
	if v := version(); o.Image == "" && released.MatchString(v) {
		o.Image = "ghcr.io/etcd-firedrill/firedrill:" + v
	}
	return o
}

// cleanPods adds flags to the clean command, by which it also removes hosts that are pods. sweep returns a line about
// each drill.
func cleanPods(c *cobra.Command) (sweep func() ([]string, error)) {
	var o pods.Options
	var runtime string
	c.Flags().StringVar(&runtime, "runtime", "", "with `kubernetes`, remove hosts that were kept on a Kubernetes cluster too")
	clusterFlags(c.Flags(), &o)
	c.PreRunE = func(*cobra.Command, []string) error {
		switch {
		case runtime == "" && c.Flags().NFlag() > 0:
			return hint.Add(errors.New("--kubeconfig, --context and --namespace are for hosts that are pods"), "add --runtime kubernetes")
		case runtime != "" && runtime != "kubernetes":
			return hint.Add(fmt.Errorf("--runtime must be kubernetes here, got %q", runtime), "hosts on this machine are always looked for")
		}
		return nil
	}
	return func() ([]string, error) {
		if runtime == "" {
			return nil, nil
		}
		return pods.Sweep(c.Context(), o)
	}
}
