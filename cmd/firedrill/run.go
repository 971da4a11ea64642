package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"

	"github.com/spf13/cobra"

	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/config"
	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/usage"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/harness/hint"
	"github.com/etcd-firedrill/firedrill/reports"
)

// order is what the user asked `run` for.
type order struct {
	all      bool
	label    string
	hosts    hostFlags
	options  drill.Options
	own      ownRunbook
	skip     []string // steps of the documented procedure
	repeat   int
	shard    shard
	parallel int
	dryRun   bool
	files    drillFiles

	interrupt string // the value of --interrupt
}

// maxSeed keeps seeds short enough to be read out over the telephone.
const maxSeed = 1_000_000

func (a *app) runCommand(o *order) *cobra.Command {
	c := &cobra.Command{
		Use:   "run NAME… | --all | --label LABEL",
		Short: "run drills: break a cluster, recover it, prove what came back",
		Long: "Run drills: break a real cluster, recover it by the document's procedure, and prove what came back.\n\n" +
			"Exit codes: 0 every promise held, 1 one was violated, 2 inconclusive, 3 firedrill broke or was misused. If several\n" +
			"drills run, the worst decides, in the order 3, 1, 2, 0.\n\n" +
			"--runtime auto uses containers if a Docker engine answers, otherwise processes, and says which. With --repeat, each\n" +
			"repetition takes the next seed.\n\n" +
			"--shard 2/5 runs every fifth drill, from the second on. Five machines, each with the same command and another shard,\n" +
			"run all of them, and `firedrill report merge` puts their results together.",
		ValidArgsFunction: a.completeNames,
		RunE: func(c *cobra.Command, args []string) error {
			if !c.Flags().Changed("seed") {
				o.options.Seed = 1 + rand.Int64N(maxSeed)
			}
			o.options.Flags = config.Words(c.Flags(), notRerun...)
			o.options.Version, o.options.EtcdArgs = version(), o.hosts.etcdArgs
			return a.order(c.Context(), *o, args)
		},
	}
	f := c.Flags()
	f.BoolVar(&o.all, "all", false, "run every scenario")
	f.StringVar(&o.label, "label", "", "run the scenarios with this `label`")
	o.hosts.add(c)
	kubernetesFlags(f, &o.options)
	faultyDisksFlag(f, &o.options)
	f.IntVar(&o.options.Members, "members", 0, "cluster of `n` members (default: the scenario's own)")
	f.IntVar(&o.options.PreloadKeys, "preload-keys", 0, "start the cluster with `n` keys")
	f.IntVar(&o.options.ValueSize, "value-size", 0, "`bytes` of each value (default: the scenario's own)")
	f.StringVar(&o.options.PreloadFrom, "preload-from", "", "start the cluster from your snapshot: a `file`, or a directory with its newest")
	f.StringVar(&o.options.Store, "store", "", "keep backups in a directory or s3://bucket/prefix (`where`; default: with the evidence)")
	f.StringVar(&o.options.S3Endpoint, "s3-endpoint", "", "the S3 server's `url` (default: Amazon's); credentials come from AWS_* variables and files")
	f.IntVar(&o.options.Writers, "writers", 0, "`n` writers (default: the scenario's own)")
	f.IntVar(&o.options.Rate, "rate", 0, "`n` writes per second, all writers together (default: the scenario's own)")
	f.DurationVar(&o.options.Maintenance, "maintenance", 0, "compact etcd and defragment a member each `time`, for example 5s, while clients write")
	f.Int64Var(&o.options.Seed, "seed", 0, "repeat the plan of an earlier drill, by its seed `n`; the timing may differ (default: random)")
	f.IntVar(&o.repeat, "repeat", 1, "run each scenario `n` times")
	f.Var(&o.shard, "shard", "run only a part of the drills, `K/N`: the K-th of N")
	f.IntVar(&o.parallel, "parallel", 1, "run `n` drills at a time")
	f.DurationVar(&o.options.Within, "within", 0, "`deadline` of the procedure, for example 90s (default: the scenario's own)")
	f.StringVar(&o.options.Out, "out", "firedrill-runs", "write run directories into `dir`")
	f.BoolVar(&o.options.Strict, "strict", false, "treat hazards as promises")
	f.BoolVar(&o.options.Keep, "keep", false, "keep the cluster running, and say how to enter its hosts; one drill only")
	a.console.AddFormatFlags(c)
	a.quietFlag(c)
	a.verboseFlag(c)
	f.BoolVar(&o.dryRun, "dry-run", false, "print the drills and about how long they take; start and write nothing")
	addDrillFiles(f, &o.files)
	o.own.flags(f)
	a.skipStepFlag(c, &o.skip)
	interruptFlag(c, &o.interrupt)
	usage.Complete(c, "label", labels(a.scenarios())...)
	return c
}

// notRerun are the flags that the command to run one drill again does not need, and those that the runner adds to it.
var notRerun = []string{
	"all", "label", "repeat", "shard", "parallel", "keep", "dry-run",
	"out", "output", "json", "quiet", "verbose", "report", "junit", "html", "markdown",
	"runtime", "seed", "interrupt",
}

// rerun returns the flags of the command that runs this drill again.
func (j job) rerun(runtime string) []string {
	flags := append([]string{"--runtime", runtime, "--seed", strconv.FormatInt(j.options.Seed, 10)}, j.options.Flags...)
	if at := j.options.Interrupt; at.Step > 0 {
		flags = append(flags, "--interrupt", at.String())
	}
	return flags
}

// order runs what was asked for, or refuses before anything is started.
func (a *app) order(ctx context.Context, o order, args []string) error {
	chosen, err := a.choose(ctx, o, args)
	if err != nil {
		return err
	}
	if len(o.skip) > 0 {
		if len(chosen) != 1 || o.own.path != "" {
			return hint.Add(errors.New("--skip-step is for the documented procedure of one scenario"), "name one scenario, without --runbook")
		}
		if chosen[0], o.skip, err = a.skip(chosen[0], o.options.Members, o.skip); err != nil {
			return err
		}
	}
	if chosen, err = o.own.instead(chosen); err != nil {
		return err
	}
	if err := a.checkRunbook(o.own); err != nil {
		return err
	}
	o.hosts.Upgrade = slices.ContainsFunc(chosen, func(sc harness.Scenario) bool { return sc.TwoVersions })
	jobs, err := o.shard.choose(o.jobs(chosen))
	if err != nil {
		return err
	}
	if err := o.interrupted(jobs); err != nil {
		return err
	}
	if o.dryRun {
		if o.interrupt == everyStep {
			jobs = append(jobs, foreseen(jobs)...)
		}
		return a.planDrills(ctx, o, jobs)
	}
	if a.console.Quiet {
		for i := range jobs {
			jobs[i].shows = func(harness.Event) bool { return false }
		}
	}
	rt, err := a.ready(ctx, o, jobs)
	if err != nil {
		return err
	}
	f := parallelRunner{app: a, runtime: rt, parallel: o.parallel, clean: o.hosts.cleanCommand()}
	outcomes := f.run(ctx, jobs)
	if o.interrupt == everyStep && ctx.Err() == nil {
		each := a.interruptEach(jobs, outcomes)
		first := f.run(ctx, each)
		again := unseen(each, first)
		jobs, outcomes = slices.Concat(jobs, each, again), slices.Concat(outcomes, first, f.run(ctx, again))
	}
	if len(outcomes) > 1 && !a.console.JSON() {
		f.console.Print("\n" + a.console.Style.Table(outcomes))
	}
	if o.interrupt == everyStep && !a.console.JSON() {
		f.console.Print("\n" + a.console.Style.Interruptions(reports.CountInterrupted(reportsOf(outcomes))))
	}
	if err := a.writeDrillFiles(o.files, outcomes); err != nil {
		return err
	}
	for _, outcome := range outcomes {
		if outcome.Err != nil {
			a.code = worse(a.code, exitBroke)
			continue
		}
		a.code = worse(a.code, codeOf(outcome.Report.Verdict))
	}
	if ctx.Err() != nil && len(outcomes) < len(jobs) {
		a.console.Say("firedrill: %d of %d drills were not run", len(jobs)-len(outcomes), len(jobs))
		a.code = exitBroke
	}
	return nil
}

// ready checks what these drills need before anything is started, and returns the runtime.
func (a *app) ready(ctx context.Context, o order, jobs []job) (harness.Runtime, error) {
	if err := a.refuse(o, jobs); err != nil {
		return nil, err
	}
	parts := o.options.Faultable
	for _, j := range jobs {
		parts = parts.With(harness.NeededBy(j.scenario.Break...))
	}
	if err := o.hosts.Supports(ctx, parts); err != nil {
		return nil, err
	}
	if err := o.files.Check(); err != nil {
		return nil, err
	}
	if err := a.findKubernetes(ctx, jobs); err != nil {
		return nil, err
	}
	return a.newRuntime(ctx, &o.hosts)
}

func (a *app) choose(ctx context.Context, o order, args []string) ([]harness.Scenario, error) {
	ways := []bool{len(args) > 0, o.all, o.label != ""}
	if len(slices.DeleteFunc(ways, func(used bool) bool { return !used })) != 1 {
		return nil, hint.Add(errors.New("run takes either names of scenarios, or --all, or --label"), "firedrill list shows the scenarios")
	}
	if o.all || o.label != "" {
		chosen, err := labelled(a.scenarios(), o.label)
		if chosen = a.ableToRun(ctx, chosen, o); err == nil && len(chosen) == 0 {
			err = hint.Add(errors.New("none of these scenarios can run here"), "name one of them to see what it needs")
		}
		return chosen, err
	}
	var chosen []harness.Scenario
	for _, name := range args {
		sc, err := a.named(name)
		if err != nil {
			return nil, err
		}
		chosen = append(chosen, sc)
	}
	return chosen, nil
}

// jobs returns every scenario once, then each again with the next seed.
func (o order) jobs(chosen []harness.Scenario) []job {
	var jobs []job
	batch := harness.Batch{
		ID: fmt.Sprintf("%08x", rand.Uint32()), Scenarios: names(chosen), Repeat: o.repeat,
		Shard: o.shard.number, Shards: o.shard.of,
	}
	for i := range o.repeat {
		for _, sc := range chosen {
			options := o.options
			options.Seed += int64(i)
			if batch.Drill++; batch.Drills() > 1 {
				place := batch
				options.Batch = &place
			}
			jobs = append(jobs, job{scenario: sc, options: options})
		}
	}
	return jobs
}

// refuse returns what is wrong with an order, before anything is started.
func (a *app) refuse(o order, jobs []job) error {
	switch {
	case o.repeat < 1:
		return hint.Add(fmt.Errorf("--repeat must be at least 1, got %d", o.repeat), "firedrill run --help lists the flags")
	case o.parallel < 1:
		return hint.Add(fmt.Errorf("--parallel must be at least 1, got %d", o.parallel), "firedrill run --help lists the flags")
	case o.options.Within < 0:
		return hint.Add(fmt.Errorf("--within must be positive, got %s", o.options.Within), "firedrill run --help lists the flags")
	case o.options.Keep && len(jobs) > 1:
		return hint.Add(errors.New("--keep is for one drill"), "name one scenario, without --repeat")
	}
	if from := o.options.PreloadFrom; from != "" {
		if _, err := os.Stat(from); err != nil {
			return hint.Add(fmt.Errorf("--preload-from: %w", err), "name a file that `etcdctl snapshot save` wrote")
		}
	}
	if o.options.S3Endpoint != "" && o.options.Store == "" {
		return hint.Add(errors.New("--s3-endpoint is given without an S3 store"), "give --store s3://bucket/prefix as well")
	}
	for _, j := range jobs {
		if err := o.hosts.EtcdBin.Fits(j.scenario, o.hosts.Upgrade); err != nil {
			return err
		}
		err := a.validate(j.scenario, j.options)
		if errors.Is(err, drill.ErrUnsuited) {
			return hint.Add(err, "firedrill explain %s shows what it needs", j.scenario.Name)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
