package cli

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/option"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/usage"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

func replacementNames() (names []string) {
	for _, r := range harness.Replacements() {
		names = append(names, string(r))
	}
	return names
}

// replacementFlag adds --replacement. several says what the command does with more than one value.
func (o *drillFlags) replacementFlag(c *cobra.Command, several string) {
	c.Flags().StringArrayVar(&o.replacements, "replacement", nil, "what becomes of a lost host, by `kind`: "+
		strings.Join(replacementNames(), ", ")+"; "+several+" (default: as in cluster.yaml, or else prepared; empty with --victim all)")
	usage.Complete(c, "replacement", replacementNames()...)
}

// replacementKinds returns the kinds of --replacement without repetitions, or else the one of the drill's options.
func (o *drillFlags) replacementKinds() (kinds []harness.Replacement, err error) {
	if o.replacements == nil {
		return []harness.Replacement{o.drill.Replacement}, nil
	}

	for _, name := range hostList(strings.Join(o.replacements, ",")) {
		kind := harness.Replacement(name)
		if kind.Validate() != nil {
			err := words.Unknown("replacement", name, replacementNames(), "the kinds are "+strings.Join(replacementNames(), ", "))
			return nil, option.Refuse(err, "replacement")
		}
		if !slices.Contains(kinds, kind) {
			kinds = append(kinds, kind)
		}
	}
	if kinds == nil {
		err := fmt.Errorf("--replacement %q contains no kind", strings.Join(o.replacements, ","))
		return nil, option.Refuse(hint.Add(err, "pass one of %s", strings.Join(replacementNames(), ", ")), "replacement")
	}
	return kinds, nil
}

// warnOfUnusedReplacement warns if --replacement of `firedrill test` applies to none of the requested disasters.
func (a *app) warnOfUnusedReplacement(test *cobra.Command, requests []request) {
	usesIt := func(r request) bool { return r.options.replacements != nil }
	if test.Flags().Changed("replacement") && !slices.ContainsFunc(requests, usesIt) {
		a.console.Say("warning: --replacement has no effect, because none of these disasters destroys a host")
	}
}
