package cli

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/config"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/option"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/reports"
)

// needsFlags is the error for a Markdown runbook that cannot run without additional flags.
type needsFlags interface {
	error
	NeedsFlags()
}

// hasObstacles is the error for a cluster directory with problems that prevent a drill.
type hasObstacles interface {
	error
	AllowsDryRun() bool
}

// continueDryRun makes validation tolerate two kinds of error, so that a dry run can finish: needsFlags, because the dry run
// proposes the missing flags, and hasObstacles. The returned function restores validation. If the cluster had problems, it also
// prints them and sets a failing exit code.
func (a *app) continueDryRun() (restore func()) {
	var obstacles error
	validate := a.validate
	a.validate = func(s harness.Scenario, o drill.Options) error {
		err := validate(s, o)
		if _, needs := errors.AsType[needsFlags](err); needs {
			return nil
		}
		if found, ok := errors.AsType[hasObstacles](err); ok && found.AllowsDryRun() {
			obstacles = cmp.Or(obstacles, err)
			return nil
		}
		return err
	}

	return func() {
		a.validate = validate
		if obstacles != nil {
			a.console.Complain(obstacles)
			a.code = exitBroke
		}
	}
}

// proposeEtcd adds `--etcd-version nodes` to the proposed flags, if the drill would run a different version than the user's
// nodes and the user has not selected an etcd.
func proposeEtcd(review reports.PlanReview, flags *pflag.FlagSet) {
	isOther := slices.ContainsFunc(review.Warnings, func(w reports.PlanWarning) bool { return w.Kind == "etcd-version" })
	if p := review.Proposal; p != nil && isOther && !slices.ContainsFunc(option.With(option.ChoosesEtcd), flags.Changed) {
		p.Flags = append(p.Flags, reports.PlanFlag{Name: "etcd-version", Value: ofNodes})
		p.Command += " --etcd-version " + ofNodes
	}
}

// typedWords returns the flags that the user has typed, in their order, as words for a shell.
func (a *app) typedWords(flags *pflag.FlagSet) (line []string) {
	flags.SortFlags = false
	flags.Visit(func(f *pflag.Flag) {
		if option.Named(f.Name).Is(option.NotProposed) || f.Value.Type() == "boolfunc" || a.isDefault("--"+f.Name) {
			return
		}
		one := pflag.NewFlagSet(f.Name, pflag.ContinueOnError)
		one.AddFlag(f)
		for _, word := range config.Words(one) {
			if f.Value.Type() == "bool" {
				word = strings.TrimSuffix(word, "=true")
			}
			line = append(line, word)
		}
	})
	return line
}
