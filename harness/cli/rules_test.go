package cli

import (
	"cmp"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/spf13/pflag"

	"github.com/etcd-firedrill/firedrill/harness/cli/internal/config"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/option"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

func TestCommandsHaveTheFlagsOfTheTable(t *testing.T) {
	for _, c := range newHelpApp().command().Commands() {
		if config.CommandOf(c) == 0 {
			continue
		}
		var got []string
		c.Flags().VisitAll(func(f *pflag.Flag) { got = append(got, f.Name) })
		want := option.Names(func(o option.Option) bool { return o.Commands.Has(config.CommandOf(c)) })
		if extra, missing := except(got, want), except(want, got); len(extra)+len(missing) > 0 {
			t.Errorf("%s has the further flags %v and lacks %v, want those of internal/option/table.go", c.Name(), extra, missing)
		}
	}
}

// TestEveryRuleRefusesItsOptions also checks that package drill enforces its rules, and that each error gives its reason.
func TestEveryRuleRefusesItsOptions(t *testing.T) {
	enterPairsDirectory(t)
	for _, rule := range allRules() {
		if rule.Commands() == 0 {
			t.Errorf("the rule for %v binds no command, want at least one", rule.Terms)
		}
		for _, term := range rule.Terms {
			if rule.Needs != "" {
				expectRefusal(t, rule, term, "requires", rule.Needs)
			}
			for _, other := range rule.Excludes {
				expectRefusal(t, rule, term, "cannot be combined with", other)
			}
		}
	}
}

// expectRefusal breaks a rule with the first command that it binds.
func expectRefusal(t *testing.T, rule option.Rule, term, relation, other string) {
	t.Helper()
	command := rule.Commands().Names()[0]
	line := map[string]string{"run": "run etcd-snapshot-restore", "test": "test", "gameday": "gameday", "chaos": "chaos", "policy": pairsOfPolicy}[command]
	flags := []string{sampleFlag(term)}
	if rule.Needs == "" {
		flags = append(flags, sampleFlag(other))
	}
	if rule.If != "" {
		flags = append(flags, sampleFlag(rule.If))
	}

	// Satisfy the earlier rules.
	if other == "runbook" || other == "ssh-listen" || rule.If == "runbook" {
		flags = append(flags, "--cluster systemd")
	}
	if other == "kubernetes-bin" {
		flags = append(flags, "--kubernetes")
	}

	want := fmt.Sprintf("--%s %s --%s, because %s", term, relation, other, rule.Reason)
	if got := resultWith(t, line, flags...); !strings.Contains(got, want) {
		t.Errorf("%s %v: got %q, want a refusal with %q", line, flags, got, want)
	}
}

// sampleFlag returns the term of a rule as a flag with a valid value.
func sampleFlag(term string) string {
	if strings.Contains(term, " ") {
		return "--" + term
	}
	values := map[string]string{
		"repeat": "2", "shard": "1/2", "complication": "backup-damaged", "preload-from": "backup.db", "for": "1m", "shrink-for": "1m",
		"sizes": "2MiB", "cluster": "systemd", "requests": "cpu=1", "node-selector": "disk=ssd", "replacement": "booted",
	}
	return "--" + term + "=" + cmp.Or(values[term], "1")
}

func TestHintsNameOnlyOptionsOfTheirCommand(t *testing.T) {
	refusal := option.Refuse(hint.Add(errors.New("wrong"), "add --on each, or see firedrill run --all"), "runbook")
	for command, want := range map[string]string{
		"run":   "add --on each, or see firedrill run --all",
		"test":  "add the plan's key `on:` each, or see firedrill run --all",
		"chaos": "firedrill chaos does not support this, because the option on is only for run, test and policy",
	} {
		if _, got := hint.Cut(option.FitHint(option.Command(command), true, refusal).Error()); got != want {
			t.Errorf("%s: got the hint %q, want %q", command, got, want)
		}
	}
}

// The page omits the rules that always refuse a command, because their errors explain them.
func TestReferenceOfCombinationsIsCurrent(t *testing.T) {
	flags := func(terms ...string) string { return "`--" + strings.Join(terms, "`, `--") + "`" }

	type row struct{ Options, Condition string }
	rows := map[option.Source][]row{}
	for _, rule := range allRules() {
		condition := "with " + flags(rule.Excludes...)
		if rule.Needs != "" {
			condition = "without " + flags(rule.Needs)
		}
		rows[rule.Ignores] = append(rows[rule.Ignores], row{flags(rule.Terms...), condition})
	}
	goldenReference(t, "combinations", map[string][]row{"Variable": rows[option.Variable], "File": rows[option.File]})
}

// allRules returns the rules that need neither the scenario nor the cluster's files.
func allRules() []option.Rule {
	rules := option.Rules()
	for _, r := range drill.OptionRules() { // package drill enforces these, because Go programs need them too
		rule := option.Rule{Terms: []string{r.Option}, Needs: r.Needs, Excludes: r.Excludes, Reason: r.Reason}
		if r.Option == "twice" {
			rule.Only = option.Run // a plan always has a cluster, and ignores twice for complications
		}
		if r.Option == "replacement" {
			rule.Only = option.Run | option.GameDay // a plan always has a cluster
		}
		rules = append(rules, rule)
	}
	return rules
}
