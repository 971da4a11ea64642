package record

import (
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
)

// Book is the record of one drill: its directory, the timeline with the drill's one clock,
// the transcript, etcd's logs, and the evidence that the checks judge.
type Book struct {
	ID, Dir string
	*Timeline
	Transcript *Transcript
	// Evidence is written directly by the drill's own goroutine alone. Hosts, commands of a team
	// and the backup job write there by Update.
	Evidence *harness.Evidence

	Broke   func(host string, err error) // ends the drill: the record is useless, or an agent is lost
	NoSpace func(host string)            // told that etcd found no space on a host

	mu   sync.Mutex // guards logs, and Evidence while others write
	logs map[string]*HostLog
}

// Open makes the run directory and begins the record in it.
func (b *Book) Open(out, scenario string, started time.Time, progress func(harness.Event)) (err error) {
	if b.ID, b.Dir, err = NewDirectory(out, scenario, started); err != nil {
		return err
	}
	if b.Timeline, err = NewTimeline(b.Dir, progress, func(err error) { b.Broke("", err) }); err != nil {
		return err
	}
	b.Transcript, err = NewTranscript(b.Dir)
	return err
}

// Update reads or changes the evidence while others do. change must not call the Book.
func (b *Book) Update(change func(*harness.Evidence)) {
	b.mu.Lock()
	defer b.mu.Unlock()
	change(b.Evidence)
}

// Mark sets a mark to this moment, unless it was set before.
func (b *Book) Mark(m harness.Mark) { b.MarkAt(m, b.Now()) }

// MarkAt sets a mark, unless it was set before.
func (b *Book) MarkAt(m harness.Mark, at time.Duration) {
	b.Update(func(ev *harness.Evidence) {
		if _, already := ev.Marks[m]; !already {
			ev.Marks[m] = at
		}
	})
}

// Marked reports whether a mark was set.
func (b *Book) Marked(m harness.Mark) (is bool) {
	b.Update(func(ev *harness.Evidence) { _, is = ev.At(m) })
	return is
}

// AddFetch records a backup that was looked at; several hosts fetch at once.
func (b *Book) AddFetch(record harness.FetchRecord) {
	b.Update(func(ev *harness.Evidence) { ev.Fetches = append(ev.Fetches, record) })
}

// AddWitness counts a key that a fault has written in order to damage it.
func (b *Book) AddWitness() {
	b.Update(func(ev *harness.Evidence) { ev.Witnesses++ })
}

// AddFault records a fault that is in effect.
func (b *Book) AddFault(f harness.FaultRecord) {
	b.Update(func(ev *harness.Evidence) { ev.Faults = append(ev.Faults, f) })
}

// Faults returns what was broken so far.
func (b *Book) Faults() (faults []harness.FaultRecord) {
	b.Update(func(ev *harness.Evidence) { faults = append([]harness.FaultRecord{}, ev.Faults...) })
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
func (b *Book) AddStep(step harness.StepRecord) error {
	step, err := b.Transcript.afford(step)
	if err != nil {
		return err
	}
	b.Update(func(ev *harness.Evidence) {
		switch n := len(ev.Steps); {
		case n < mostWhole:
			ev.Steps = append(ev.Steps, step)
		case n < mostSteps || step.By == "":
			ev.Steps = append(ev.Steps, abridged(step))
		default:
			ev.StepsMore++
		}
	})
	return b.Transcript.Add(step)
}

// Log returns the log of the hosts of this name.
func (b *Book) Log(host string) (*HostLog, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if l, ok := b.logs[host]; ok {
		return l, nil
	}
	l, err := NewHostLog(b.Dir, host, func(err error) { b.Broke(host, err) }, func() { b.NoSpace(host) })
	if err != nil {
		return nil, err
	}
	if b.logs == nil {
		b.logs = map[string]*HostLog{}
	}
	b.logs[host] = l
	return l, nil
}

func (b *Book) allLogs() []*HostLog {
	b.mu.Lock()
	defer b.mu.Unlock()
	return slices.Collect(maps.Values(b.logs))
}

// Intact returns an error if a file of the record is not what was written to it.
func (b *Book) Intact() error {
	errs := []error{b.Timeline.Intact(), b.Transcript.Intact()}
	for _, l := range b.allLogs() {
		errs = append(errs, l.Intact())
	}
	return errors.Join(errs...)
}

// CloseBook ends the record, as far as it was begun, and returns what went wrong.
func (b *Book) CloseBook() (errs []error) {
	for _, l := range b.allLogs() {
		errs = append(errs, l.Close())
	}
	if b.Transcript != nil {
		errs = append(errs, b.Transcript.Close())
	}
	if b.Timeline != nil {
		errs = append(errs, b.Close())
	}
	return errs
}

// slowestDisk is the rate, in bytes per second, at which members load, hash and send each
// other what was preloaded.
const slowestDisk = 32 << 20

// Slack is how much longer something with this limit may take because of what was preloaded.
func (b *Book) Slack(limit time.Duration) time.Duration {
	if limit == 0 || b.Evidence.DatasetBefore == nil {
		return 0
	}
	return time.Duration(b.Evidence.DatasetBefore.Bytes/slowestDisk) * time.Second
}
