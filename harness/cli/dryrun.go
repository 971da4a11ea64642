package cli

import (
	"context"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/batch"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/console"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/option"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/render"
)

// forecastDrills returns the drills of a dry run.
func (a *app) forecastDrills(ctx context.Context, o *runOptions, jobs []batch.Job) (plan render.DrillsPlan, err error) {
	if o.interrupt == everyStep {
		jobs = append(jobs, batch.Foreseen(jobs)...)
	}
	if err := a.checkJobs(&o.drillFlags, jobs); err != nil {
		return plan, err
	}
	if err := o.checkKubeadm(ctx); err != nil {
		return plan, err
	}
	if err := o.hosts.Supports(ctx, o.drill.Complication.Needs()); err != nil {
		return plan, err
	}
	if o.complication == everyComplication {
		for _, j := range jobs {
			jobs = append(jobs, batch.Complicated(j, a.possible(ctx, o), a.console.Say)...)
		}
	}
	plan = batch.Forecast(jobs, o.parallel)
	plan.Skipped = o.skip
	switch {
	case o.interrupt == everyStep && o.runbook.path != "":
		plan.More = "up to four for each change that the runbook makes; their number and time are unknown until the first drill has passed"
	case o.interrupt == everyStep:
		plan.More = "up to two for each long step; their number and time are unknown until the first drill has passed"
	}
	plan.Runtime = o.hosts.planned(ctx)
	if plan.Checks, err = plannedChecks(jobs); err != nil {
		return plan, err
	}
	if o.drill.Cluster != "" || o.runbook.path != "" {
		if plan.RealHosts, plan.PlanReview, err = drill.Review(ctx, jobs[0].Scenario, jobs[0].Options, o.hosts.Images()); err != nil {
			return plan, err
		}
	}
	if o.drill.Cluster != "" {
		plan.Warnings = append(a.engineWarnings(ctx, o), plan.Warnings...)
		proposeEtcd(plan.PlanReview, o.hosts.flags)
		hosts := slices.DeleteFunc(slices.Clone(plan.RealHosts), func(p reports.PlanPart) bool {
			has := func(name string) bool {
				return slices.ContainsFunc(p.Facts, func(f reports.PlanFact) bool { return f.Name == name })
			}
			return !has("member") || has("replaces")
		})
		for i := range plan.Drills {
			plan.Drills[i].Members = len(hosts) // a cluster directory determines the number of members
		}
	}
	if limits := limitsOf(o.hosts.flags); limits != "" {
		plan.Summary = append(plan.Summary, reports.PlanFact{Name: "limits", Values: []string{limits}})
	}
	if slices.ContainsFunc(jobs, reducesQuota) {
		const quota = "the drill reduces etcd's quota to fill it in seconds; your files keep their own"
		plan.Summary = append(plan.Summary, reports.PlanFact{Name: "quota", Values: []string{quota}})
	}
	return plan, nil
}

// engineWarnings warns if this machine cannot run system containers. That is no error, because teams check plans on such machines.
func (a *app) engineWarnings(ctx context.Context, o *runOptions) []reports.PlanWarning {
	if a.engine == nil {
		return nil
	}
	err := a.engine(ctx, o.hosts.Options)
	if err == nil {
		return nil
	}
	problem, advice := hint.Cut(err.Error())
	problem, _, _ = strings.Cut(problem, ": ") // doctor shows the causes
	return []reports.PlanWarning{{Kind: "engine", Problem: "no drill can start here:", Items: []reports.PlanItem{{Name: problem}}, Hint: advice}}
}

func reducesQuota(j batch.Job) bool {
	return slices.Contains(j.Scenario.Premises, harness.Check(check.QuotaWasExceeded{}))
}

// failIfFlagsAreMissing sets a failing exit code if a Markdown runbook cannot run without additional flags. Call it before the
// dry run is printed, so that the output ends with the proposed flags.
func (a *app) failIfFlagsAreMissing(o *runOptions, plan render.DrillsPlan) {
	if plan.Proposal != nil && plan.Proposal.Required {
		a.console.Complain(fmt.Errorf("%s cannot run without the flags that are proposed below", o.runbook.path))
		a.code = exitBroke
	}
}

// printForecast prints a dry run.
func (a *app) printForecast(o *runOptions, plan render.DrillsPlan) error {
	a.failIfFlagsAreMissing(o, plan)
	style := a.console.Style
	style.Brief = !a.console.Verbose
	return a.console.Result(style.DrillsPlan(plan), console.Line(plan))
}

// limitsOf lists the flags that are set and affect the verdict, with their parsed values.
func limitsOf(flags *pflag.FlagSet) string {
	var limits []string
	flags.Visit(func(f *pflag.Flag) {
		if option.Named(f.Name).Is(option.Limit) {
			limits = append(limits, f.Name+" "+f.Value.String())
		}
	})
	return strings.Join(limits, ", ")
}

// plannedChecks returns the checks of the drills. Drills with the same checks share an entry.
func plannedChecks(jobs []batch.Job) (all []reports.PlannedChecks, err error) {
	for i, j := range jobs {
		checks, err := drill.Checks(j.Scenario, j.Options)
		if err != nil {
			return nil, err
		}
		at := slices.IndexFunc(all, func(other reports.PlannedChecks) bool {
			other.Drills = nil
			return reflect.DeepEqual(other, checks)
		})
		if at < 0 {
			at = len(all)
			all = append(all, checks)
		}
		all[at].Drills = append(all[at].Drills, i+1)
	}
	return all, nil
}
