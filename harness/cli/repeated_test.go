package cli

import (
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/etcd-firedrill/firedrill/harness/cli/internal/config"
)

func TestNoFlagDropsAValueSilently(t *testing.T) {
	eachFlag(newApp().command(), func(c *cobra.Command, f *pflag.Flag) {
		values := []string{"3", "5"}
		if f.Value.Type() == "stringToString" {
			values = []string{"a=3", "b=5"}
		}
		if f.Name == "sizes" {
			values = []string{"3MiB", "5MiB"}
		}
		args := []string{"--" + f.Name + "=" + values[0], "--" + f.Name + "=" + values[1]}
		warned := false
		if err := config.CheckRepeated(c, args, func(string, ...any) { warned = true }); err != nil || warned {
			return
		}
		if err := c.ParseFlags(args); err != nil {
			t.Fatalf("%s %q: %v", c.CommandPath(), args, err)
		}
		if got := strings.Join(config.Values(f), ","); !strings.Contains(got, values[0]) || !strings.Contains(got, values[1]) {
			t.Errorf("%s %q: got %s, want both values, a warning or an error", c.CommandPath(), args, got)
		}
	})
}

func TestAReplacementThatNoDrillUsesIsReported(t *testing.T) {
	newPlanApp(t).call("test data-lost --replacement none", exitHeld, "--replacement has no effect")
}
