package cli

import (
	"context"

	"github.com/spf13/pflag"

	"github.com/etcd-firedrill/firedrill/harness/cli/internal/download"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/option"
)

func addReleaseFlags(f *pflag.FlagSet, r *download.Release) {
	f.StringVar(&r.Version, "kubernetes-version", "", "download and cache the official binaries of this `version` for --kubernetes, such as v1.34.1")
	f.StringVar(&r.Mirror, "kubernetes-mirror", "", "download Kubernetes from this `URL` (default: "+download.KubernetesURL+")")
}

// checkRelease validates the flags for downloading Kubernetes. It ignores them unless kubernetes is true.
func checkRelease(r download.Release, kubernetes bool) error {
	if r.Version == "" || !kubernetes {
		return nil
	}
	return option.Refuse(r.Validate(), "kubernetes-version")
}

// fetchRelease returns a directory with these programs of a release, and shows the progress of downloads.
func (a *app) fetchRelease(ctx context.Context, r download.Release, names ...string) (string, error) {
	return r.Fetch(ctx, names, a.sayProgress)
}

// sayProgress prints a line, unless --quiet is set.
func (a *app) sayProgress(format string, args ...any) {
	if !a.console.Quiet {
		a.console.Say(format, args...)
	}
}
