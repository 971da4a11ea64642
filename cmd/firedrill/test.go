package main

import (
	"context"
	"errors"
	"slices"
	"strconv"

	"github.com/spf13/cobra"

	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/batch"
	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/planfile"
	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/usage"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/hint"
	"github.com/etcd-firedrill/firedrill/harness/words"
)

// testOptions are the flags of test. Most are those of run.
type testOptions struct {
	run    runOptions
	plan   string
	schema bool
}

func (a *app) testCommand() *cobra.Command {
	o := &testOptions{}
	c := &cobra.Command{
		Use:   "test [DISASTER…]",
		Short: "run all drills of your firedrill.yaml",
		Long: `Run the drills of a plan on real hosts, and print one table of all disasters. The plan's keys are flags of run:

  cluster: ./cluster
  disasters:
    quorum-lost:
      runbook: restore.sh
      max-outage: 5m
      complication: [backup-damaged]

A flag or a variable wins over the plan. The exit codes are those of run.`,
		Example: `  # Run all drills, or those of one disaster
  firedrill test
  firedrill test quorum-lost

  # Run the second of three shards in CI
  firedrill test --shard 2/3 --report shard-2.json`,
		ValidArgsFunction: cobra.FixedCompletions(names(a.disasters), cobra.ShellCompDirectiveNoFileComp),
		RunE: func(c *cobra.Command, args []string) error {
			if !o.schema {
				return a.test(c, o, args)
			}
			schema, err := a.planSchema()
			a.console.Print(string(schema))
			return err
		},
	}
	run := a.flagsOfRun(&o.run)
	share := func(flags ...string) {
		for _, name := range flags {
			c.Flags().AddFlag(run.Flags().Lookup(name))
		}
	}
	f := flagGroup(c, "Choosing drills")
	f.StringVar(&o.plan, "plan", planfile.Name, "read the plan from this `file`")
	f.BoolFunc("schema", "print the JSON Schema of a plan", func(value string) (err error) { // no variable can set such a flag
		o.schema, err = strconv.ParseBool(value)
		return err
	})
	share("seed", "repeat", "parallel", "shard", "dry-run", "keep")
	f.Lookup("keep").Usage = "run only the first drill of one disaster, leave its cluster running, and print how to enter its hosts"
	flagGroup(c, "For all drills")
	share(except(planfile.DrillKeys, []string{"project-root"})...)
	flagGroup(c, "The etcd cluster and its traffic")
	share(planfile.ClusterKeys...)
	share("show-output")
	flagGroup(c, "Real hosts")
	share(planfile.HostKeys...)
	share("etcd-mirror", "kubernetes-mirror", "crictl-mirror")
	o.run.files = drillFiles{} // those of run are never set
	a.addOutputFlags(c, &o.run.drillFlags)
	a.quietFlag(c)
	return c
}

// flagsOfRun returns a command whose flags set o. It belongs to another app, because defining a flag resets its value.
func (a *app) flagsOfRun(o *runOptions) *cobra.Command {
	run := (&app{scenarios: a.scenarios}).runCommand(o)
	(&cobra.Command{Use: "firedrill"}).AddCommand(run)
	return run
}

func (a *app) planSchema() ([]byte, error) {
	return planfile.Schema(a.flagsOfRun(&runOptions{}).Flags(), names(a.disasters), append(complicationNames(), everyComplication), hazardNames())
}

// test runs the drills of these disasters, or of all. It refuses a wrong plan before anything is started.
func (a *app) test(c *cobra.Command, o *testOptions, chosen []string) error {
	if err := o.run.validate(); err != nil {
		return err
	}
	if o.run.dryRun {
		defer a.acceptMissingFlags()()
	}
	disasters, err := planfile.Reader{Path: o.plan, Disasters: names(a.disasters), Clusters: builtInClusters, ValidateHazard: validateHazard}.Read()
	if err != nil {
		return err
	}
	var listed []string
	var planned []plannedDisaster
	var round []batch.Job
	for _, d := range disasters {
		if listed = append(listed, d.Name); len(chosen) > 0 && !slices.Contains(chosen, d.Name) {
			continue
		}
		p, err := a.planDisaster(c, d)
		if err != nil {
			return err
		}
		planned, round = append(planned, p), append(round, p.jobs...)
	}
	if unknown := except(chosen, listed); len(unknown) > 0 {
		return usage.Unknown("runbook for", unknown[0], listed, "add it below `disasters` in "+o.plan)
	}
	if o.run.drill.Keep {
		if len(planned) > 1 || o.run.repeat > 1 {
			return hint.Add(errors.New("--keep is for one drill"), "name one disaster, without --repeat: firedrill test %s --keep", planned[0].disaster.Name)
		}
		if len(round) > 1 {
			a.console.Say("--keep runs only the first of the %d drills of %s", len(round), planned[0].disaster.Name)
		}
		round = round[:1]
		round[0].Options.Keep = true
	}
	jobs, err := batch.Deal(round, o.run.repeat, o.run.shard)
	if err != nil {
		return err
	}
	for _, j := range jobs {
		j.Options.Batch.Plan, j.Options.Batch.WithoutRunbook = planfile.Digest(disasters), except(names(a.disasters), listed)
	}
	if o.run.dryRun {
		return a.forecastPlan(c.Context(), o.plan, planned, jobs)
	}
	shared := planned[0].options // all have the same hosts
	shared.files = o.run.files
	return a.runPlan(c.Context(), shared, jobs)
}

func except(all, these []string) []string {
	return slices.DeleteFunc(slices.Clone(all), func(name string) bool { return slices.Contains(these, name) })
}

func (a *app) runPlan(ctx context.Context, o *runOptions, jobs []batch.Job) error {
	runner, err := a.newRunner(ctx, &o.drillFlags, jobs)
	if err != nil {
		return err
	}
	runner.Parallel = o.parallel
	outcomes := runner.Run(ctx, jobs...)
	if !a.console.JSON() {
		a.console.Print("\n" + a.console.Style.Table(outcomes))
	}
	return a.conclude(o.files, outcomes, len(jobs))
}

// forecastPlan prints a dry run for each disaster that has one of the jobs, and then the lines that the plan's pages need.
func (a *app) forecastPlan(ctx context.Context, file string, planned []plannedDisaster, jobs []batch.Job) error {
	var lines planfile.Additions
	for _, p := range planned {
		own := slices.DeleteFunc(slices.Clone(jobs), func(j batch.Job) bool { return j.Scenario.Name != p.jobs[0].Scenario.Name })
		if len(own) == 0 {
			continue
		}
		plan, err := a.forecastDrills(ctx, p.options, own)
		if err != nil {
			return err
		}
		if plan.Proposal != nil {
			plan.Proposal.Command = ""
			for _, flag := range plan.Proposal.Flags {
				lines.Add(p.disaster, flag.Name, flag.Value)
			}
		}
		if err := a.printForecast(p.options, plan); err != nil {
			return err
		}
		if !a.console.JSON() {
			a.console.Print("\n")
		}
	}
	if left := jobs[0].Options.Batch.WithoutRunbook; len(left) > 0 {
		a.console.Say("no runbook: %s", words.And(left))
	}
	if text := lines.String(); text != "" && !a.console.JSON() {
		a.console.Print("proposed lines for " + harness.Printable(file+":\n"+text))
	}
	return nil
}
