package main

import (
	"flag"
	"fmt"
	"strings"

	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/usage"
	"github.com/etcd-firedrill/firedrill/fixtures/embedded"
	"github.com/etcd-firedrill/firedrill/harness/hint"
)

// checkEtcdArgs returns an error for an --etcd-arg with which the etcd in firedrill would not start. Which flags another
// etcd has is not known before it runs.
func (p place) checkEtcdArgs() error {
	if p.typed == nil || p.image != "" && p.runtime != "kubernetes" || p.etcdBin != "" {
		return nil
	}
	args, err := p.typed.GetStringArray("etcd-arg")
	if err != nil {
		return nil // the command does not take any
	}
	known := embedded.ServerFlags()
	for _, arg := range args {
		arg = "--" + strings.TrimLeft(arg, "-")
		name, _, _ := strings.Cut(arg, "=")
		if known.Lookup(name[2:]) == nil {
			var names []string
			known.VisitAll(func(f *flag.Flag) { names = append(names, "--"+f.Name) })
			return usage.Unknown("flag of etcd "+embedded.Version, name, names, "--image and --etcd-bin run another etcd")
		}
		if err := known.Parse([]string{arg}); err != nil {
			return hint.Add(fmt.Errorf("--etcd-arg: %w", err), "give it as --name=value")
		}
	}
	return nil
}
