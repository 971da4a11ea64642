package main

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/terminal"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/crew"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/render"
)

// job is one drill to run.
type job struct {
	scenario harness.Scenario
	options  drill.Options
	shows    func(harness.Event) bool // which events are shown; nil: all
}

// parallelRunner runs drills, some at a time, and shows each while it runs.
type parallelRunner struct {
	*app
	runtime  harness.Runtime
	parallel int
	clean    string // the command that removes a cluster that was kept
}

// run runs the jobs and returns the outcomes in their order. After ctx ended it starts no
// more jobs, and returns when those that run are torn down.
func (f *parallelRunner) run(ctx context.Context, jobs []job) []render.Outcome {
	outcomes, begun := make([]render.Outcome, len(jobs)), 0
	places := make(chan struct{}, f.parallel)
	var running crew.Crew
	for i, j := range jobs {
		places <- struct{}{}
		if ctx.Err() != nil {
			break
		}
		begun++
		running.Go(func() {
			defer func() { <-places }()
			if crash := crew.Caught(func() { outcomes[i] = f.one(ctx, i, len(jobs), j) }); crash != nil {
				f.console.Complain(crash)
				outcomes[i] = render.Outcome{Scenario: j.scenario.Name, Runtime: f.runtime.Name(), Seed: j.options.Seed, Err: crash}
			}
		})
	}
	running.Wait()
	return outcomes[:begun]
}

// one runs a drill and shows it: its progress, then its summary or its report as JSON.
func (f *parallelRunner) one(ctx context.Context, number, of int, j job) render.Outcome {
	prefix := ""
	if f.parallel > 1 {
		prefix = fmt.Sprintf("%s %d | ", j.scenario.Name, j.options.Seed)
	} else if of > 1 && !f.console.Quiet {
		f.console.Progress(fmt.Sprintf("\ndrill %d of %d: %s, seed %d\n", number+1, of, j.scenario.Name, j.options.Seed))
	}
	progress := terminal.NewDisplay(f.console.ProgressOut(), f.console.Verbose).Progress(j.scenario.Name, prefix, f.console.Progress)
	j.options.Progress = func(e harness.Event) {
		if j.shows == nil || j.shows(e) {
			progress(e)
		}
	}
	j.options.Flags = j.rerun(f.runtime.Name())
	shown := false
	j.options.Hold = func(ctx context.Context, report reports.Report, enter []string) {
		f.show(report)
		shown = true
		f.hold(ctx, enter)
	}
	begun := time.Now()
	report, err := f.app.run(ctx, f.runtime, j.scenario, j.options)
	if err != nil {
		f.console.Complain(err)
		report.Batch = j.options.Batch
	} else if !shown {
		f.show(report)
	}
	return render.Outcome{Scenario: j.scenario.Name, Runtime: f.runtime.Name(), Seed: j.options.Seed, Took: time.Since(begun), Report: report, Err: err}
}

func (f *parallelRunner) show(r reports.Report) {
	if !f.console.JSON() {
		f.console.Print("\n" + f.console.Summary(r))
		return
	}
	var line strings.Builder
	if err := render.JSON(&line, r); err != nil {
		f.console.Complain(err)
	}
	f.console.Print(line.String())
}

// hold waits until the user has looked around. Hosts that are processes end with this one,
// so it stays; containers stay without it.
func (f *parallelRunner) hold(ctx context.Context, enter []string) {
	text := "\nthe cluster is kept; to get onto a host:\n"
	for _, line := range enter {
		text += "  " + line + "\n"
	}
	if f.runtime.Name() != "process" {
		f.console.Progress(text + f.clean + " removes it\n")
		return
	}
	f.console.Progress(text + "Ctrl-C ends it; firedrill clean then removes the disks\n")
	<-ctx.Done()
}
