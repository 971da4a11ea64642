package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/config"
	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/outfile"
	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/runtimes"
	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/usage"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/hardware"
	"github.com/etcd-firedrill/firedrill/harness/hint"
	"github.com/etcd-firedrill/firedrill/harness/nearest"
	sweeps "github.com/etcd-firedrill/firedrill/harness/sweep"
	"github.com/etcd-firedrill/firedrill/harness/words"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/policy"
	"github.com/etcd-firedrill/firedrill/reports/render"
	"github.com/etcd-firedrill/firedrill/scenarios"
)

// policyRun is what the user asked `policy` for.
type policyRun struct {
	file   string // of the policy; "": all by flags
	typed  map[string]*planFlag
	hosts  hostFlags
	out    string
	resume string
	keep   bool // backups in the policy's store
	dryRun bool
	files  outfile.Set[policy.Result]
}

func (a *app) policyCommand() *cobra.Command {
	s := policyRun{typed: map[string]*planFlag{}}
	c := &cobra.Command{
		Use:   "policy [FILE]",
		Short: "measure a snapshot policy: how long a restore takes, and how much is lost",
		Long: "Measure a snapshot policy by real drills: how long a restore takes, and how much is lost. Traffic goes on, snapshots\n" +
			"are taken as often as the policy says, the cluster breaks at a random moment within the interval, and the newest\n" +
			"valid snapshot is restored. The loss is compared with what the policy predicts.\n\n" +
			"FILE is YAML with the sections policy and sweep. Each of its keys is a flag too, and the flag wins. --dry-run shows\n" +
			"how it was read. --resume continues a sweep that was interrupted.\n\n" +
			"Exit codes: 0 every target held, 1 one was violated, 2 inconclusive, or too few runs, 3 firedrill broke in a run or\n" +
			"was misused.",
		Args: usage.Args(0, 1, "takes one argument at most"),
		RunE: func(c *cobra.Command, args []string) error {
			if len(args) == 1 {
				s.file = args[0]
			}
			return a.runPolicy(c.Context(), &s, c.Flags())
		},
	}
	f := c.Flags()
	for _, pf := range planFlags() {
		s.typed[pf.key] = pf
		f.Var(pf, pf.flag, pf.usage)
	}
	s.hosts.add(c)
	f.StringVar(&s.out, "out", "", "keep the sweep in `dir` (default: firedrill-runs/TIME-policy-NAME)")
	f.StringVar(&s.resume, "resume", "", "go on with the sweep in `dir`: only what is missing is run")
	f.BoolVar(&s.keep, "keep-backups", false, "leave the drills' backups in the policy's store; without it each drill removes its own")
	a.console.AddFormatFlags(c)
	a.quietFlag(c)
	f.BoolVar(&s.dryRun, "dry-run", false, "print every value as it was read, the drills and about how long they take; start and write nothing")
	s.files.AddText(f, "markdown", "write the result as Markdown to a `file`", render.SweepMarkdown)
	s.files.Add(f, "html", "write a page for people, one self-contained `file`", sweepPage)
	s.files.Add(f, "csv", "write every run as CSV to a `file`", render.SweepCSV)
	s.files.Add(f, "prometheus", "write the result to a `file` of a Prometheus textfile collector", render.SweepPrometheus)
	return c
}

// runPolicy runs or resumes a sweep, and shows its result.
func (a *app) runPolicy(ctx context.Context, s *policyRun, flags *pflag.FlagSet) (err error) {
	if s.resume != "" && s.out != "" {
		return hint.Add(errors.New("--resume and --out name two directories"), "give one of them")
	}
	stored, err := s.stored(flags)
	if err != nil {
		return err
	}
	plan, err := s.plan(stored, flags)
	if err != nil {
		return err
	}
	chosen, err := a.procedures(plan.Sweep.Procedures)
	if err != nil {
		return err
	}
	if s.dryRun {
		return a.planPolicy(ctx, s, sweepDrills{app: a, plan: plan, etcdArgs: s.hosts.etcdArgs, scenarios: chosen})
	}
	if err := s.files.Check(); err != nil {
		return err
	}
	if stored != nil && stored.Finished {
		if lines := plan.Differences(policy.Plan{Policy: stored.Policy, Sweep: stored.Sweep}); len(lines) > 0 {
			return hint.Add(fmt.Errorf("the sweep in %s is finished, with another plan:\n  %s", s.resume, strings.Join(lines, "\n  ")), "start another with --out DIR")
		}
		return a.showResult(s, *stored)
	}
	return a.sweepThrough(ctx, s, plan, stored, chosen)
}

// stored returns the sweep to resume, whose runtime and flags of etcd are used again unless the
// user typed others; nil for a new one.
func (s *policyRun) stored(flags *pflag.FlagSet) (*policy.Result, error) {
	if s.resume == "" {
		return nil, nil
	}
	r, err := sweeps.Read(s.resume)
	if err != nil {
		return nil, err
	}
	if !config.Given(flags.Lookup("runtime")) {
		s.hosts.Runtime = r.Runtime
	}
	if !config.Given(flags.Lookup("image")) {
		s.hosts.Image = r.Image
	}
	if !config.Given(flags.Lookup("etcd-bin")) {
		s.hosts.EtcdBin = runtimes.EtcdBin(r.EtcdBin)
	}
	if !config.Given(flags.Lookup("etcd-arg")) {
		s.hosts.etcdArgs = r.EtcdArgs
	}
	return &r, nil
}

// plan returns the plan of the file, or of the resumed sweep, changed by the flags. Both win over flags that the file of
// defaults has set.
func (s *policyRun) plan(stored *policy.Result, flags *pflag.FlagSet) (policy.Plan, error) {
	p, from := policy.Defaults(), "the flags"
	set := func(typed bool) error {
		for _, key := range policy.Keys() {
			if f := s.typed[key]; f.value != "" && config.Given(flags.Lookup(f.flag)) == typed {
				if err := p.Set(key, f.value); err != nil {
					return s.planError(from, err)
				}
			}
		}
		return nil
	}
	if err := set(false); err != nil {
		return p, err
	}
	switch {
	case s.file != "":
		from = s.file
		text, err := os.ReadFile(s.file)
		if err != nil {
			return p, hint.Add(fmt.Errorf("read the policy: %w", err), "name a YAML file with the sections policy and sweep, or give flags alone")
		}
		if err := p.Read(text); err != nil {
			return p, s.planError(from, err)
		}
		if p.Policy.Name == policy.Defaults().Policy.Name {
			p.Policy.Name = strings.TrimSuffix(filepath.Base(s.file), filepath.Ext(s.file))
		}
	case stored != nil:
		p = policy.Plan{Policy: stored.Policy, Sweep: stored.Sweep}
	}
	if err := set(true); err != nil {
		return p, err
	}
	if err := p.Validate(); err != nil {
		return p, s.planError(from, err)
	}
	return p, nil
}

// planError returns all that is wrong with a plan, each with its flag.
func (s *policyRun) planError(from string, err error) error {
	var problems policy.Problems
	if !errors.As(err, &problems) {
		return hint.Add(fmt.Errorf("%s: %w", from, err), "firedrill policy --help lists its keys")
	}
	text := from + ": the policy has errors:"
	for _, p := range problems {
		text += "\n  "
		if p.Line > 0 {
			text += fmt.Sprintf("line %d: ", p.Line)
		}
		text += p.Key
		if f := s.typed[p.Key]; f != nil {
			text += " (--" + f.flag + ")"
		}
		text += ": " + p.Text
		if near := nearest.Names(strings.ToLower(p.Key[strings.LastIndexByte(p.Key, '.')+1:]), p.Known); len(near) > 0 {
			text += ", did you mean " + strings.Join(near, " or ") + "?"
		} else if len(p.Known) > 0 {
			text += ": the keys are " + strings.Join(p.Known, ", ")
		}
	}
	return hint.Add(errors.New(text), "firedrill policy --help shows what each of them takes")
}

// procedures returns the scenarios of these names. Each must restore a backup, not only take
// some.
func (a *app) procedures(wanted []string) (map[string]harness.Scenario, error) {
	all := a.scenarios()
	var restoring []harness.Scenario
	for _, sc := range all {
		if scenarios.Restores(sc) {
			restoring = append(restoring, scenarios.ByBackup(sc))
		}
	}
	chosen := map[string]harness.Scenario{}
	for _, name := range wanted {
		i := slices.IndexFunc(restoring, func(sc harness.Scenario) bool { return sc.Name == name })
		if i < 0 {
			if slices.Contains(names(all), name) {
				return nil, hint.Add(fmt.Errorf("scenario %s restores no backup, so it cannot test a policy", name), "these do: %s", strings.Join(names(restoring), ", "))
			}
			return nil, usage.Unknown("procedure", name, names(restoring), "these restore a backup: "+strings.Join(names(restoring), ", "))
		}
		chosen[name] = restoring[i]
	}
	return chosen, nil
}

// sweepThrough runs what is missing.
func (a *app) sweepThrough(ctx context.Context, s *policyRun, plan policy.Plan, stored *policy.Result, chosen map[string]harness.Scenario) (err error) {
	all := sweepDrills{app: a, plan: plan, hosts: s.hosts, etcdArgs: s.hosts.etcdArgs, keep: s.keep, scenarios: chosen}
	if err := all.skipUnsuited(); err != nil {
		return err
	}
	for _, w := range plan.Warnings() {
		a.console.Say("warning: %s", w)
	}
	rt, err := a.newRuntime(ctx, &s.hosts)
	if err != nil {
		return err
	}
	book, dir, err := s.book(all, stored, rt.Name())
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, book.Close()) }()
	all.runtime, all.dir, all.progress = rt, dir, a.progressOf()
	resume := strings.Join(append([]string{"firedrill policy --resume", words.Quote(dir)}, s.hosts.podWords()...), " ")
	defer func() { err = errors.Join(err, all.close()) }()
	if err := all.hasRoom(os.TempDir()); err != nil {
		return err
	}
	if err := all.prepare(ctx); err != nil {
		return hint.Add(err, "%s continues it", resume)
	}
	result, broke := book.Run(ctx, all.drill, all.progress.say)
	all.progress.replace("")
	if err := a.showResult(s, result); err != nil {
		return errors.Join(broke, err)
	}
	if broke != nil {
		a.code = exitBroke
		return hint.Add(broke, "the results so far are kept: %s continues the sweep", resume)
	}
	return nil
}

// book opens the sweep's directory.
func (s *policyRun) book(all sweepDrills, stored *policy.Result, runtime string) (*sweeps.Book, string, error) {
	disk := ""
	if runtime == "process" {
		disk = os.TempDir() // containers are where the engine puts them
	}
	head := policy.Result{
		Firedrill: version(), Started: time.Now().UTC().Truncate(time.Second), Runtime: runtime, Machine: hardware.This(disk),
		Image: s.hosts.Image, EtcdBin: string(s.hosts.EtcdBin), EtcdArgs: s.hosts.etcdArgs, Policy: all.plan.Policy, Sweep: all.plan.Sweep, Untried: all.untried,
	}
	if stored != nil {
		book, err := sweeps.Resume(s.resume, head)
		return book, s.resume, err
	}
	dir := s.out
	if dir == "" {
		dir = filepath.Join("firedrill-runs", time.Now().Format("20060102-150405")+"-policy-"+strings.ReplaceAll(all.plan.Policy.Name, " ", "-"))
	}
	book, err := sweeps.Begin(dir, head)
	return book, dir, err
}

// showResult shows a result, writes the files, and sets the exit code.
func (a *app) showResult(s *policyRun, r policy.Result) error {
	a.code = codeOf(r.Verdict())
	if slices.ContainsFunc(r.Runs, func(run policy.Run) bool { return run.Broke != "" }) {
		a.code = exitBroke
	}
	err := s.files.Write(r)
	if a.console.JSON() {
		return errors.Join(err, r.Encode(a.console.Out))
	}
	a.console.Print("\n" + a.console.Style.Sweep(r))
	return err
}

// sweepPage is the page of a sweep, with the timeline of the run that took longest to recover,
// if its evidence is still there.
func sweepPage(w io.Writer, r policy.Result) error {
	var worst *reports.Report
	if run, ok := render.WorstRun(r); ok {
		text, err := os.ReadFile(filepath.Join(run.Directory, "report.json"))
		if err == nil {
			worst = new(reports.Report)
			*worst, err = reports.Decode(bytes.NewReader(text))
		}
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("read the report of the worst run: %w", err)
		}
	}
	page, err := render.SweepHTML(r, worst)
	if err != nil {
		return err
	}
	_, err = io.WriteString(w, page)
	return err
}
