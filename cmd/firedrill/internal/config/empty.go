package config

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/etcd-firedrill/firedrill/harness/hint"
)

// harmlessIfEmpty are the flags that may be empty, because a command proves no less without them. Every other flag refuses
// an empty value: that is what an unset variable of a script leaves, and the command would pass without the check, the
// runbook or the etcd that was meant.
var harmlessIfEmpty = slices.Concat(
	// Output.
	[]string{"output", "quiet", "verbose", "out", "report", "junit", "html", "markdown", "csv", "prometheus", "write", "keep-backups", "no-comparison"},
	// Names.
	[]string{"name", "by", "operator", "from"},
	// Where the hosts run. As for kubectl, an empty value means the default.
	[]string{"runtime", "kubeconfig", "context", "namespace", "image-pull-policy", "image-pull-secret", "storage-class", "storage-size", "requests", "node-selector"},
	// Access to a backup, which fails visibly if it needs them.
	[]string{"s3-endpoint", "age-identity", "decrypt-command", "max-unpacked", "pick"},
	// Allowances, without which the checks are stricter.
	[]string{"skip-hash-check", "expect-setting", "accept-hazard", "without"},
	// Sizes and counts, which have defaults.
	[]string{"members", "seed", "repeat", "parallel", "writers", "rate", "value-size", "preload-keys", "maintenance"},
	[]string{"interval", "retention-count", "retention-age", "sizes", "value-sizes", "procedures", "runs", "time-scale"},
	// Passed on to other programs.
	[]string{"arg", "input", "etcd-arg", "kube-controller-manager-arg"},
	// Game days.
	[]string{"listen", "socket", "after", "quiet-least", "quiet-most"},
)

// HarmlessIfEmpty reports whether a flag may be empty in every command.
func HarmlessIfEmpty(flag string) bool { return slices.Contains(harmlessIfEmpty, flag) }

// usedOnlyWith names, for a flag that has no effect alone, the flag that gives it one.
var usedOnlyWith = map[string]string{
	"base-image":         "cluster",
	"etcd-mirror":        "etcd-version",
	"kubernetes-bin":     "kubernetes",
	"kubernetes-version": "kubernetes",
	"kubernetes-mirror":  "kubernetes-version",
	"crictl-mirror":      "kubernetes-version",
}

// mayBeEmpty reports whether an empty value of a flag does no harm to a command whose other flags are set.
func mayBeEmpty(c *cobra.Command, flag string) bool {
	if other := c.Flags().Lookup(usedOnlyWith[flag]); other != nil {
		return other.Value.String() == other.DefValue
	}
	return HarmlessIfEmpty(flag) || flag == "label" && c.Name() == "list"
}

// IsEmpty reports whether a value has nothing but white space.
func IsEmpty(value string) bool { return strings.TrimSpace(value) == "" }

// EmptyError returns the error for a value that must not be empty, such as "the value of --runbook".
func EmptyError(what string) error {
	return hint.Add(fmt.Errorf("%s is empty", what), "give it a value, or leave it out; if a variable of your script gives the value, see whether that is set")
}

// RefuseEmpty returns an error if a flag that must not be empty has an empty value.
func RefuseEmpty(c *cobra.Command) (err error) {
	c.Flags().VisitAll(func(f *pflag.Flag) {
		values := []string{f.Value.String()}
		if list, many := f.Value.(repeatable); many {
			values = list.GetSlice()
		}
		if err == nil && f.Changed && f.NoOptDefVal == "" && slices.ContainsFunc(values, IsEmpty) && !mayBeEmpty(c, f.Name) {
			err = EmptyError("the value of --" + f.Name)
		}
	})
	return err
}

// repeatable is the value of a flag that keeps each of its values. Our own have only this method of pflag.SliceValue.
type repeatable interface{ GetSlice() []string }
