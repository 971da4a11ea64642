package main

import (
	"context"
	"errors"

	"github.com/spf13/pflag"

	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/download"
	"github.com/etcd-firedrill/firedrill/harness/hint"
)

func addReleaseFlags(f *pflag.FlagSet, r *download.Release) {
	f.StringVar(&r.Version, "kubernetes-version", "", "download the official binaries of this `version` for --kubernetes, such as v1.34.1, and keep them")
	f.StringVar(&r.Mirror, "kubernetes-mirror", "", "download Kubernetes from this `URL` (default: "+download.KubernetesURL+")")
}

// checkRelease returns an error if the flags for a download are invalid, or are typed and have no effect.
func (a *app) checkRelease(r download.Release, kubernetes bool, bin string) error {
	if r.Version == "" {
		for flag, mirror := range map[string]string{"--kubernetes-mirror": r.Mirror, "--crictl-mirror": r.CrictlMirror} {
			if mirror != "" && !a.isDefault(flag) {
				return hint.Add(errors.New(flag+" is given without --kubernetes-version"), "add the version to download")
			}
		}
		return nil
	}
	switch {
	case !kubernetes && a.isDefault("--kubernetes-version"):
		return nil
	case !kubernetes:
		return hint.Add(errors.New("--kubernetes-version is given without --kubernetes"), "add --kubernetes")
	case bin != "":
		return hint.Add(errors.New("--kubernetes-version does not go with --kubernetes-bin"), "leave out one of them")
	}
	return r.Validate()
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
