package cli

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/etcd-firedrill/firedrill/fixtures/testdata/needs"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/config"
	"github.com/etcd-firedrill/firedrill/scenarios"
)

// TestOnlyHarmlessFlagsMayBeEmpty gives every flag of every command an empty value, in each way that can set it. A flag
// may join this list only if a command that passes without it has proved no less.
func TestOnlyHarmlessFlagsMayBeEmpty(t *testing.T) {
	needs.Declare(t, needs.CPU)
	want := strings.Fields(`accept-hazard after age-identity arg base-image by context crictl-mirror csv decrypt-command etcd-arg etcd-mirror expect-setting from html
		image-pull-policy image-pull-secret input interval junit keep-backups kube-controller-manager-arg kubeconfig kubernetes-bin
		kubernetes-mirror kubernetes-version
		label listen maintenance markdown max-unpacked members name namespace no-comparison node-selector operator out output
		parallel pick plan preload-keys procedures prometheus quiet quiet-least quiet-most rate repeat report requests retention-age
		retention-count runtime s3-endpoint seed sizes skip-hash-check socket ssh-listen storage-class storage-size time-scale
		value-size value-sizes verbose without write writers`)
	file := filepath.Join(t.TempDir(), "config.yaml")
	t.Setenv(config.FileVariable, file)
	accepted := map[string]bool{}
	eachFlag(newApp().command(), func(c *cobra.Command, f *pflag.Flag) {
		try := func(yaml string, args ...string) {
			if err := os.WriteFile(file, []byte(yaml), 0o600); err != nil {
				t.Fatal(err)
			}
			if setFlags(t, c.CommandPath(), args) == nil {
				accepted[f.Name] = true
			}
		}
		try("", "--"+f.Name+"=")
		try("", "--"+f.Name+"= ")
		if f.Value.Type() == "list" || f.Value.Type() == "stringArray" {
			try("", "--"+f.Name+"=1", "--"+f.Name+"=")
		}
		if !config.Settable(f) || c.Name() == "clean" || c.Parent().Name() == "manifest" { // they read no defaults
			return
		}
		for _, value := range []string{"", `""`, "[]"} {
			try(f.Name + ": " + value)
		}
		t.Run(fmt.Sprint(c.Name(), "/", f.Name), func(t *testing.T) {
			t.Setenv(config.VariableOf(f.Name), "")
			try("")
		})
	})
	if diff := cmp.Diff(want, slices.Sorted(maps.Keys(accepted))); diff != "" {
		t.Errorf("flags that may be empty (-want +got):\n%s", diff)
	}
}

func newApp() *app { return &app{scenarios: scenarios.All} }

// eachFlag visits the flags of all commands below c.
func eachFlag(c *cobra.Command, visit func(*cobra.Command, *pflag.Flag)) {
	for _, sub := range c.Commands() {
		sub.Flags().VisitAll(func(f *pflag.Flag) { visit(sub, f) })
		eachFlag(sub, visit)
	}
}

// setFlags does all that precedes the run of a command.
func setFlags(t *testing.T, path string, args []string) error {
	t.Helper()
	a := newApp()
	c, _, err := a.command().Find(strings.Fields(path)[1:])
	if err != nil {
		t.Fatal(err)
	}
	if err := c.ParseFlags(args); err != nil {
		return err
	}
	return a.defaults(c, nil)
}
