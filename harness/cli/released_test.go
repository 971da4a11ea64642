package cli

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/config"
	"github.com/etcd-firedrill/firedrill/harness/internal/kube/programs"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/operator"
	"github.com/etcd-firedrill/firedrill/scenarios"
)

// TestReleasedInterface holds the commands, flags, scenarios, exit codes and environment variables of the released
// versions, which scripts are written against: testdata/released.txt lists them. With -v it prints the lines that the
// next release adds to that file.
func TestReleasedInterface(t *testing.T) {
	t.Parallel()
	released, err := os.ReadFile("testdata/released.txt")
	if err != nil {
		t.Fatal(err)
	}
	then, today := strings.Split(strings.TrimSpace(string(released)), "\n"), commandLine()
	for _, line := range then {
		if !slices.Contains(today, line) && !slices.Contains(withdrawn, line) {
			t.Errorf("%q was released and is missing: scripts that use it would break", line)
		}
	}
	for _, line := range today {
		if !slices.Contains(then, line) {
			t.Log("not released:", line)
		}
	}
}

// withdrawn are the released entries that have an upgrade step in the changelog.
var withdrawn = []string{
	"flag firedrill gameday --resume", "flag firedrill policy --runs VALUE", "flag firedrill rehearse --rto VALUE",
	"flag firedrill run --max-outage VALUE", "flag firedrill test --max-outage VALUE", "variable FIREDRILL_MAX_OUTAGE", "variable FIREDRILL_RUNS",
}

// commandLine lists what a script can rely on, an entry each.
func commandLine() (entries []string) {
	add := func(format string, args ...any) { entries = append(entries, fmt.Sprintf(format, args...)) }
	var walk func(c *cobra.Command)
	walk = func(c *cobra.Command) {
		add("command %s", c.CommandPath())
		c.LocalFlags().VisitAll(func(f *pflag.Flag) {
			value := " VALUE"
			if f.NoOptDefVal != "" {
				value = ""
			}
			add("flag %s --%s%s", c.CommandPath(), f.Name, value)
			if config.Settable(f) {
				add("variable %s", config.VariableOf(f.Name))
			}
			if f.Shorthand != "" {
				add("flag %s -%s%s", c.CommandPath(), f.Shorthand, value)
			}
		})
		for _, sub := range c.Commands() {
			walk(sub)
		}
	}
	a := &app{scenarios: scenarios.All, upgrades: scenarios.Upgrades()}
	walk(a.command())
	for _, sc := range a.everyScenario() {
		add("scenario %s", sc.Name)
	}
	for _, v := range []harness.Verdict{harness.Held, harness.Violated, harness.Inconclusive} {
		add("exit code %d (%s)", codeOf(v), v)
	}
	add("exit code %d (broke)", exitBroke)
	for _, name := range []string{passwordVariable, config.FileVariable, programs.Variable} {
		add("variable %s", name)
	}
	url := map[string]string{"m1": "http://m1"}
	kit := new(operator.Desk).Kit(operator.Facts{Token: "t", Backups: "/b", PeerURLs: url, ClientURLs: url, S3: &operator.S3{}})
	for name := range kit.Set {
		add("variable %s", name)
	}
	slices.Sort(entries)
	return slices.Compact(entries)
}
