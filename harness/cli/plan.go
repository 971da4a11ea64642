package cli

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/etcd-firedrill/firedrill/harness/cli/internal/config"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/option"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/generate"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/inputs"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/planfile"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports/policy"
)

var errNoCluster = hint.Add(errors.New("the plan does not specify a cluster, which its runbooks require"),
	"add `cluster: systemd`, `cluster: kubeadm` or `cluster: DIR` at the top of the plan")

// addPlanFlag adds --plan to a command that also works without a plan.
func addPlanFlag(c *cobra.Command, file *string, description string) {
	c.Flags().StringVar(file, "plan", planfile.Name, description)
	c.Flags().Lookup("plan").DefValue = "" // the description says when the default applies
}

// usesPlan reports whether a command reads the plan in a file. It does if --plan is typed, or if the file exists and the command
// line is incomplete without it.
func (a *app) usesPlan(c *cobra.Command, file string, isIncomplete bool) bool {
	if a.sourceOf(c.Flags().Lookup("plan")) == option.Typed {
		return true
	}
	return isIncomplete && (exists(file) || c.Flags().Changed("plan"))
}

// mentionUnusedPlan tells the user about a plan that the command could use.
func (a *app) mentionUnusedPlan(file string) {
	if exists(file) && !a.console.Quiet {
		a.console.Say("this command does not read %s; add --plan %[1]s to use it", words.Quote(file))
	}
}

func exists(file string) bool {
	_, err := os.Stat(file)
	return err == nil
}

func (a *app) readPlan(file string) (planfile.Plan, error) {
	a.hasPlan = true
	return a.parsePlan(file)
}

// nearbyPlan returns the plan for a command that takes no options from it, but whose result may count for it. A missing or invalid
// plan is returned as empty, because the command works without one.
func (a *app) nearbyPlan(file string) planfile.Plan {
	plan, err := a.parsePlan(file)
	if err != nil {
		return planfile.Plan{}
	}
	return plan
}

func (a *app) parsePlan(file string) (planfile.Plan, error) {
	return a.planReader(file).Read()
}

func (a *app) planReader(file string) planfile.Reader {
	return planfile.Reader{Path: file, Disasters: names(a.disasters), Clusters: layout.Builtins, ValidateHazard: validateHazard}
}

func (a *app) salting() inputs.Salting {
	return inputs.Salting{PrivateFile: a.saltFile, Warn: a.console.WarnOnce}
}

func (a *app) generator() generate.Generator {
	return generate.Generator{Cache: a.cache, Scenario: a.named, Jobs: a.runbookJobs, Validate: a.validate}
}

// applyPlan sets the flags of a command from the keys of a plan. The plan overrides the configuration file, but not the
// command line or environment variables.
func (a *app) applyPlan(c *cobra.Command, settings planfile.Settings) error {
	settings = withFlags(settings, c.Flags(), c.Flags())
	for _, key := range slices.Sorted(maps.Keys(settings)) {
		setting := settings[key]
		if setting.FromFlag {
			continue
		}
		if err := config.Set(c, key, setting.Values, setting.Place); err != nil {
			return err
		}
		var limit policy.Duration
		isZero := limit.UnmarshalText([]byte(settings.Value(key))) == nil && limit == 0
		if isZero && option.Named(key).Is(option.Objective) {
			return hint.Add(fmt.Errorf("%s: the limit is zero, so nothing would be checked", setting.Place), "set a positive duration, or remove the key")
		}
		a.settings = slices.DeleteFunc(a.settings, func(s string) bool { return strings.HasPrefix(s, "--"+key+" ") })
	}
	return nil
}

// withFlags merges the flags that are set into the settings of a plan, considering only the flags that wanted defines. A flag
// overrides the plan, unless the flag comes from the configuration file.
func withFlags(ofPlan planfile.Settings, flags, wanted *pflag.FlagSet) planfile.Settings {
	choosesEtcd := slices.ContainsFunc(option.With(option.ChoosesEtcd), func(name string) bool { return config.Given(flags.Lookup(name)) })
	settings := ofPlan.Matching(func(o option.Option) bool { return !choosesEtcd || !o.Is(option.ChoosesEtcd) })

	flags.Visit(func(f *pflag.Flag) {
		if wanted.Lookup(f.Name) == nil || f.Value.Type() == "boolfunc" || config.IsEmpty(f.Value.String()) {
			return
		}
		setting, inPlan := settings[f.Name]
		if inPlan && option.Named(f.Name).Is(option.AddsUp) {
			setting.Values = slices.Concat(setting.Values, config.Values(f))
		} else if !inPlan || config.Given(f) {
			setting = planfile.Setting{Values: config.Values(f), Place: "--" + f.Name, FromFlag: true}
		}
		settings[f.Name] = setting
	})
	return settings
}

func isDirectory(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.IsDir()
}
