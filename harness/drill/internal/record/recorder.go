package record

import (
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/files"
)

// Recorder keeps the record of one drill in its directory: the timeline with the drill's one clock,
// the transcript, etcd's logs, and the evidence that the checks judge.
type Recorder struct {
	ID, Dir    string
	Transcript *Transcript
	// Evidence is written directly by the drill's own goroutine alone. Hosts, commands of a team
	// and the backup job write there by Update.
	Evidence *harness.Evidence

	Broke   func(host string, err error) // ends the drill: the record is useless, or an agent is lost
	NoSpace func(host string)            // told that etcd found no space on a host

	timeline timeline

	mu   sync.Mutex // guards logs, and Evidence while others write
	logs map[string]*HostLog
}

// Open makes the run directory and begins the record in it.
func (r *Recorder) Open(out, scenario string, started time.Time, progress func(harness.Event)) (err error) {
	if r.ID, r.Dir, err = NewDirectory(out, scenario, started); err != nil {
		return err
	}
	if r.timeline.file, err = files.Begin(filepath.Join(r.Dir, "timeline.jsonl")); err != nil {
		return fmt.Errorf("start the timeline: %w", err)
	}
	r.timeline.start, r.timeline.progress = time.Now(), progress
	r.Transcript, err = NewTranscript(r.Dir)
	return err
}

// Update reads or changes the evidence while others do. change must not call the Recorder.
func (r *Recorder) Update(change func(*harness.Evidence)) {
	r.mu.Lock()
	defer r.mu.Unlock()
	change(r.Evidence)
}

// Mark sets a mark to this moment, unless it was set before.
func (r *Recorder) Mark(m harness.Mark) { r.MarkAt(m, r.Now()) }

// MarkAt sets a mark, unless it was set before.
func (r *Recorder) MarkAt(m harness.Mark, at time.Duration) {
	r.Update(func(ev *harness.Evidence) {
		if _, already := ev.Marks[m]; !already {
			ev.Marks[m] = at
		}
	})
}

// Marked reports whether a mark was set.
func (r *Recorder) Marked(m harness.Mark) (is bool) {
	r.Update(func(ev *harness.Evidence) { _, is = ev.At(m) })
	return is
}

// AddFetch records a backup that was looked at; several hosts fetch at once.
func (r *Recorder) AddFetch(record harness.FetchRecord) {
	r.Update(func(ev *harness.Evidence) { ev.Fetches = append(ev.Fetches, record) })
}

// AddWitness counts a key that a fault has written in order to damage it.
func (r *Recorder) AddWitness() {
	r.Update(func(ev *harness.Evidence) { ev.Witnesses++ })
}

// AddFault records a fault that is in effect.
func (r *Recorder) AddFault(f harness.FaultRecord) {
	r.Update(func(ev *harness.Evidence) { ev.Faults = append(ev.Faults, f) })
}

// Faults returns what was broken so far.
func (r *Recorder) Faults() (faults []harness.FaultRecord) {
	r.Update(func(ev *harness.Evidence) { faults = append([]harness.FaultRecord{}, ev.Faults...) })
	return faults
}

// How many steps are in the evidence, which is held in memory: with their output, and at
// all. A shell that looks every second makes more than mostWhole steps in an hour, a script
// that polls as fast as it can more than mostSteps in ten minutes.
const (
	mostWhole = 2000
	mostSteps = 10_000
)

// AddStep records a step in the evidence and in the transcript.
func (r *Recorder) AddStep(step harness.StepRecord) error {
	step, err := r.Transcript.afford(step)
	if err != nil {
		return err
	}
	r.Update(func(ev *harness.Evidence) {
		switch n := len(ev.Steps); {
		case n < mostWhole:
			ev.Steps = append(ev.Steps, step)
		case n < mostSteps || step.By == "":
			ev.Steps = append(ev.Steps, abridged(step))
		default:
			ev.StepsMore++
		}
	})
	return r.Transcript.Add(step)
}

// Log returns the log of the hosts of this name.
func (r *Recorder) Log(host string) (*HostLog, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if l, ok := r.logs[host]; ok {
		return l, nil
	}
	l, err := NewHostLog(r.Dir, host, func(err error) { r.Broke(host, err) }, func() { r.NoSpace(host) })
	if err != nil {
		return nil, err
	}
	if r.logs == nil {
		r.logs = map[string]*HostLog{}
	}
	r.logs[host] = l
	return l, nil
}

func (r *Recorder) allLogs() []*HostLog {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Collect(maps.Values(r.logs))
}

// Intact returns an error if a file of the record is not what was written to it.
func (r *Recorder) Intact() error {
	errs := []error{r.timeline.intact(), r.Transcript.Intact()}
	for _, l := range r.allLogs() {
		errs = append(errs, l.Intact())
	}
	return errors.Join(errs...)
}

// Close ends the record, as far as it was begun, and returns what went wrong.
func (r *Recorder) Close() (errs []error) {
	for _, l := range r.allLogs() {
		errs = append(errs, l.Close())
	}
	if r.Transcript != nil {
		errs = append(errs, r.Transcript.Close())
	}
	return append(errs, r.timeline.close())
}

// slowestDisk is the rate, in bytes per second, at which members load, hash and send each
// other what was preloaded.
const slowestDisk = 32 << 20

// Slack is how much longer something with this limit may take because of what was preloaded.
func (r *Recorder) Slack(limit time.Duration) time.Duration {
	if limit == 0 || r.Evidence.DatasetBefore == nil {
		return 0
	}
	return time.Duration(r.Evidence.DatasetBefore.Bytes/slowestDisk) * time.Second
}
