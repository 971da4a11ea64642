package record

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/files"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/withhold"
)

// Transcript is transcript.txt: each step, its command, what it printed and how
// long it took, as an operator would paste it into a ticket. It is printable, so that it can be shown on a terminal;
// evidence.json has the output as it was.
type Transcript struct {
	output *withhold.Filter // see Recorder.Output

	mu   sync.Mutex
	file *files.Record
	said bool // all that a runbook printed is there, as it came
	kept int  // bytes of typed commands that are kept whole
	full bool // they are maxKept, and no further one is
}

// How many steps are in the evidence, which is held in memory: with their output, and at
// all. A shell that looks every second makes more than maxInFull steps in an hour, a script
// that polls as fast as it can more than maxSteps in ten minutes.
const (
	maxInFull = 2000
	maxSteps  = 10_000
)

// AddStep records a step in the evidence and in the transcript.
func (r *Recorder) AddStep(step harness.StepRecord) error {
	step, err := r.Transcript.afford(r.maskStep(step))
	if err != nil {
		return err
	}
	r.update(func(ev *harness.Evidence) {
		switch n := len(ev.Steps); {
		case n < maxInFull:
			ev.Steps = append(ev.Steps, step)
		case n < maxSteps || step.By == "":
			ev.Steps = append(ev.Steps, abridged(step))
		default:
			ev.StepsMore++
		}
	})
	r.learnStep(step)
	return r.Transcript.Add(step)
}

// SortSteps puts the steps in the order in which they began. Typed commands end in any order.
func (r *Recorder) SortSteps() {
	r.update(func(ev *harness.Evidence) {
		ev.Steps = slices.SortedStableFunc(slices.Values(ev.Steps), func(a, b harness.StepRecord) int { return a.Number - b.Number })
	})
}

// maxKept is how many bytes of typed commands are kept in a drill: commands, input and output together. A script
// that polls makes very many calls, and the ledger lies on the same disk.
const maxKept = 64 << 20

// afford is as much of a step as is still kept of one, and says when it is no longer all.
func (t *Transcript) afford(s harness.StepRecord) (harness.StepRecord, error) {
	if s.By == "" {
		return s, nil // there are as many of these as the procedure has
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	size := len(s.Command) + len(s.Expanded) + len(s.Input) + len(s.Output.Stdout) + len(s.Output.Stderr)
	if !t.full && t.kept+size <= maxKept {
		t.kept += size
		return s, nil
	}
	if !t.full {
		t.full = true
		return abridged(s), t.printf("%8.3fs  (transcript limit of %d bytes reached: "+
			"from here on, only the first %d bytes of each command and its exit status are recorded)\n\n", s.At.Seconds(), maxKept, maxCommand)
	}
	return abridged(s), nil
}

// newTranscript begins transcript.txt in a run directory.
func newTranscript(dir string) (*Transcript, error) {
	f, err := files.Begin(filepath.Join(dir, transcriptFile))
	if err != nil {
		return nil, fmt.Errorf("start the transcript: %w", err)
	}
	return &Transcript{file: f}, nil
}

// Add writes a step.
func (t *Transcript) Add(s harness.StepRecord) error {
	withholdIn(t.output, &s)

	t.mu.Lock()
	defer t.mu.Unlock()
	var b strings.Builder
	where := "on the operator's machine"
	if s.Host != "" {
		where = "on " + s.Host
	}
	if s.By != "" {
		where += ", by " + cmp.Or(s.Place, s.By)
	}
	fmt.Fprintf(&b, "%8.3fs  step %d %s: %s\n", s.At.Seconds(), s.Number, where, s.Name)
	indent(&b, "  $ ", s.Command)
	indent(&b, "  + ", s.Expanded)
	indent(&b, "  < ", s.Input)
	if s.InputDropped > 0 {
		fmt.Fprintf(&b, "  < (%d bytes of input omitted)\n", s.InputDropped)
	}
	printed := []string{s.Output.Stdout, s.Output.Stderr}
	if s.Host == "" && s.By == "" && t.said {
		printed = []string{"(the output is shown above)"}
	}
	for _, text := range printed {
		indent(&b, "    ", text)
	}
	if s.Output.Dropped > 0 {
		fmt.Fprintf(&b, "    (%d bytes of output omitted)\n", s.Output.Dropped)
	}
	attempts := ""
	if s.Attempts > 1 {
		attempts = fmt.Sprintf(" at attempt %d", s.Attempts)
	}
	ended := fmt.Sprintf("exit status %d", s.Output.ExitCode)
	if s.Error != "" {
		ended = "did not finish: " + s.Error
	} else if s.Kind == harness.StepTask {
		ended += " (" + string(s.Outcome) + ")"
	}
	fmt.Fprintf(&b, "  %s%s, %d ms\n\n", ended, attempts, s.Took.Milliseconds())
	return t.printf("%s", harness.Printable(b.String()))
}

// indent writes each line of a text behind a prefix.
func indent(b *strings.Builder, prefix, text string) {
	for line := range strings.Lines(text) {
		b.WriteString(prefix + strings.TrimRight(line, "\n") + "\n")
	}
}

// Say adds a line that a runbook printed.
func (t *Transcript) Say(at time.Duration, by, line string) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.printf("%8.3fs  %s: %s\n", at.Seconds(), by, harness.Printable(t.output.Text(line)))
}

// printf writes to the file; t.mu is held.
func (t *Transcript) printf(format string, args ...any) error {
	if _, err := fmt.Fprintf(t.file, format, args...); err != nil {
		return fmt.Errorf("write the transcript: %w", err)
	}
	return nil
}

// Told says whether all that a runbook printed was said as it came.
func (t *Transcript) Told(all bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.said = all
}

// Intact returns an error if the file is not what was written to it.
func (t *Transcript) Intact() error {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.file.Intact()
}

// Close ends the transcript.
func (t *Transcript) Close() error {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.file.Close()
}

// maxCommand is how many bytes of a command an abridged step keeps.
const maxCommand = 2000

// abridged returns a step without its input and output, and with at most maxCommand bytes
// of its command.
func abridged(s harness.StepRecord) harness.StepRecord {
	s.InputDropped += int64(len(s.Input))
	s.Output.Dropped += int64(len(s.Output.Stdout) + len(s.Output.Stderr))
	s.Expanded = ""
	s.Input = ""
	s.Output.Stdout = ""
	s.Output.Stderr = ""
	if len(s.Command) > maxCommand {
		s.Command = strings.ToValidUTF8(s.Command[:maxCommand], "") + "…"
	}
	return s
}
