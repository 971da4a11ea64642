package batch

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/results"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/files"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/runsdir"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wholefile"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/render"
)

// journalFile is hidden, so that a pattern such as firedrill-runs/* matches only results.
const journalFile = results.Journal

// StampLayout is the format of the timestamp that starts the name of each run directory.
const StampLayout = "20060102-150405"

// Journal records the drills of one command in the output directory, so that the result of the whole command can be shown
// again. Each drill is recorded before it starts, so a killed command does not appear to have passed.
type Journal struct {
	Dir  string
	Warn func(string) // prints a warning if the journal cannot be written
	// Cluster is the plan's cluster, as results store it. It is empty unless the drills count for a plan.
	Cluster string
	Now     func() time.Time

	mu      sync.Mutex
	jobs    [][]journalEntry
	queued  map[string][]func() // ends the attempts of the jobs that have not started, by queueKey
	content journalContent
}

// journalContent is the content of journalFile.
type journalContent struct {
	Started  time.Time      `json:"started"`
	Written  string         `json:"written"` // in StampLayout
	Drills   []journalEntry `json:"drills"`
	Unlisted int            `json:"unlisted,omitempty"` // maximum number of this command's run directories that are not in Drills

	Command string  `json:"command,omitempty"` // set only for a command with a single result instead of Drills
	Result  *Result `json:"result,omitempty"`
	Error   string  `json:"error,omitempty"` // why Command started no drill
}

// Result is the result of a command. One of its fields is set.
type Result struct {
	Drills    []render.Outcome   `json:"-"`
	SweepDir  string             `json:"sweep,omitempty"` // relative to Journal.Dir
	Rehearsal *reports.Rehearsal `json:"rehearsal,omitempty"`
	Search    *reports.Search    `json:"search,omitempty"`
}

type journalEntry struct {
	Name      string        `json:"name"`
	Directory string        `json:"directory,omitempty"` // relative to Journal.Dir; empty if the drill has no report
	Took      time.Duration `json:"took_ns,omitempty"`
}

// Begin records the start of a command that has one result, so that an older result is not shown if it fails or is killed.
func (j *Journal) Begin(command string) {
	j.update(func() { j.content = journalContent{Started: time.Now(), Command: command} })
}

// Fail records a command that has started no drill, and its error, which must not quote the user's files. It creates the directory.
func (j *Journal) Fail(command string, err error) {
	_ = runsdir.Make(j.Dir) // without the directory, there is no older result either
	j.update(func() { j.content = journalContent{Started: time.Now(), Command: command, Error: err.Error()} })
}

// End records the result of the command that was passed to Begin.
func (j *Journal) End(result Result) {
	j.update(func() { j.content.Result = &result })
}

// ExpectUnlistedRun records that the command makes a run directory that is not among its listed drills.
func (j *Journal) ExpectUnlistedRun() {
	j.update(func() { j.content.Unlisted++ })
}

// plan adds jobs that are about to run, and returns the index of the first.
func (j *Journal) plan(jobs []Job) (first int) {
	j.update(func() {
		first = len(j.jobs)
		if first == 0 {
			j.content.Started = time.Now()
		}
		for _, job := range jobs {
			name := job.title(harness.FirstTime)
			if job.Options.GameDay != nil { // do not reveal the scenario
				name = "game day"
			}
			entries := []journalEntry{{Name: name}}
			if job.Options.Twice {
				entries = append(entries, journalEntry{Name: job.title(harness.SecondTime)})
			}
			j.jobs = append(j.jobs, entries)
		}
	})
	return first
}

// finish records the outcomes of a job.
func (j *Journal) finish(job int, outcomes []render.Outcome) {
	j.update(func() {
		entries := j.jobs[job][:len(outcomes)] // the second drill of --twice may not have run
		for i, o := range outcomes {
			entries[i].Took = o.Took
			if o.Err == nil {
				entries[i].Directory = filepath.Base(o.Report.Directory)
			}
		}
		j.jobs[job] = entries
	})
}

// Queue records an attempt for each drill of a plan's jobs, so that no drill keeps an older pass if the command ends before it.
func (j *Journal) Queue(jobs []Job) error {
	if j.Cluster == "" {
		return nil
	}
	j.queued = map[string][]func(){}
	for _, job := range jobs {
		end, err := j.begin(job)
		if err != nil {
			return err
		}
		j.queued[queueKey(job)] = append(j.queued[queueKey(job)], end)
	}
	return nil
}

// queueKey is the same for the repetitions of a job.
func queueKey(job Job) string { return strings.Join(job.Titles(), "\n") }

// attempt records that a job of a plan is about to start, in place of its attempt from Queue. Call end once its results are stored.
func (j *Journal) attempt(job Job) (end func(), err error) {
	if end, err = j.begin(job); err != nil || j == nil || j.Cluster == "" {
		return end, err
	}
	key := queueKey(job)
	j.mu.Lock()
	defer j.mu.Unlock()
	if waiting := j.queued[key]; len(waiting) > 0 {
		waiting[0]()
		j.queued[key] = waiting[1:]
	}
	return end, nil
}

func (j *Journal) begin(job Job) (end func(), err error) {
	var attempts results.Attempts
	if j == nil || j.Cluster == "" {
		return attempts.End, nil
	}
	var goals []results.Goal
	for _, title := range job.Titles() {
		goals = append(goals, results.Goal{Row: title, Subject: j.Cluster})
	}
	return attempts.End, attempts.Begin(cmp.Or(j.Dir, results.DefaultDir), j.Now(), goals...)
}

// addToHistory adds the results of a job to the directory's history. It does nothing for a nil journal.
func (j *Journal) addToHistory(outcomes []render.Outcome) {
	if j == nil {
		return
	}
	for _, report := range Reports(outcomes) {
		if err := results.AddDrill(j.Dir, report); err != nil {
			j.Warn(fmt.Sprintf("a drill could not be added to the history in %s: %v", j.Dir, err))
		}
	}
}

// forget removes a drill that does not count for the command's result.
func (j *Journal) forget(o render.Outcome) {
	j.update(func() {
		j.content.Unlisted++
		for i := range j.jobs {
			j.jobs[i] = slices.DeleteFunc(j.jobs[i], func(e journalEntry) bool { return e.Directory == filepath.Base(o.Report.Directory) })
		}
	})
}

// update applies a change, and writes the file. It does nothing for a nil journal.
func (j *Journal) update(change func()) {
	if j == nil {
		return
	}
	j.mu.Lock()
	defer j.mu.Unlock()
	change()

	if info, err := os.Stat(j.Dir); err != nil || !info.IsDir() { // the first drill creates the directory, or reports the error
		return
	}
	j.content.Written = time.Now().Format(StampLayout)
	j.content.Drills = slices.Concat(j.jobs...)
	err := files.Replace(filepath.Join(j.Dir, journalFile), 0o600, func(w io.Writer) error { return json.NewEncoder(w).Encode(j.content) })
	if err != nil {
		j.Warn(fmt.Sprintf("`firedrill check %s` cannot show this result: %v", j.Dir, err))
	}
}

// HasDrills reports whether a directory has the run directories of drills, and is not one itself.
func HasDrills(dir string) bool { return HasJournal(dir) || newestRun(dir) != "" }

// HasJournal reports whether a command has written its journal in a directory.
func HasJournal(dir string) bool {
	_, err := os.Stat(filepath.Join(dir, journalFile))
	return err == nil
}

// newestRun returns the name of the run directory with the latest timestamp, or "" if dir has no run directories.
func newestRun(dir string) string { return slices.Max(append(runsIn(dir), "")) }

// otherRuns counts the run directories that other commands have made since this one began.
func (c *journalContent) otherRuns(dir string) int {
	since := slices.DeleteFunc(runsIn(dir), func(name string) bool { return name < c.Started.Format(StampLayout) })
	others := len(since) - c.Unlisted
	for _, entry := range c.Drills {
		if entry.Directory == "" || slices.Contains(since, entry.Directory) {
			others--
		}
	}
	return others
}

func runsIn(dir string) (names []string) {
	entries, _ := os.ReadDir(dir) // treat an unreadable directory as empty
	for _, entry := range entries {
		name := entry.Name()
		if _, err := time.Parse(StampLayout, name[:min(len(name), len(StampLayout))]); err == nil && entry.IsDir() {
			names = append(names, name)
		}
	}
	return names
}

// LastCommand returns the result of the last command that wrote to dir, re-evaluating each of its drills with judge. A drill
// without a report gets an error as its outcome. LastCommand prints the command's start time, and warns about other runs since
// then.
func LastCommand(dir string, judge func(dir string) (reports.Report, error), say func(string, ...any)) (*Result, error) {
	content, err := readJournal(dir)
	if err != nil {
		return nil, hint.Add(err, "pass the directory of one drill, or show all stored results with `firedrill report merge %s`", words.Quote(dir))
	}

	say("the last command started at %s", content.Started.UTC().Format("2006-01-02 15:04 UTC"))
	if others := content.otherRuns(dir); others > 0 {
		say("warning: %s also contains %s since then; `firedrill report merge` shows all results", dir, words.Count(others, "other run"))
	}

	if content.Result != nil {
		return content.Result, nil
	}
	if content.Error != "" {
		return nil, fmt.Errorf("the last command, `firedrill %s`, started no drill: %s", content.Command, content.Error)
	}
	if content.Command != "" {
		return nil, fmt.Errorf("the last command, `firedrill %s`, has no result: it failed, was killed or is still running", content.Command)
	}

	var outcomes []render.Outcome
	for _, entry := range content.Drills {
		if entry.Directory == "" {
			neverEnded := entry.Took == 0
			outcomes = append(outcomes, render.Outcome{Scenario: entry.Name, Took: entry.Took, Err: errNoReport, Missing: neverEnded})
			continue
		}
		report, err := judge(filepath.Join(dir, entry.Directory))
		if err != nil {
			return nil, err
		}
		outcome := OutcomeOf(report)
		outcome.Took = entry.Took
		outcomes = append(outcomes, outcome)
	}
	return &Result{Drills: outcomes}, nil
}

func readJournal(dir string) (*journalContent, error) {
	var content journalContent
	file := filepath.Join(dir, journalFile)
	text, err := wholefile.Read(file)
	if err == nil {
		err = json.Unmarshal(text, &content)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("read %s: %w", file, err)
	}
	if len(content.Drills) == 0 && content.Command == "" {
		return nil, fmt.Errorf("%s does not list the drills of its last command", dir)
	}

	complete := !slices.ContainsFunc(content.Drills, func(e journalEntry) bool { return e.Directory == "" })
	if newest := newestRun(dir); complete && content.otherRuns(dir) > 0 && newest != "" && newest[:len(StampLayout)] > content.Written {
		return nil, fmt.Errorf("the newest result, %s, is from a command that does not list its drills", filepath.Join(dir, newest))
	}
	return &content, nil
}
