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
	"github.com/etcd-firedrill/firedrill/harness/internal/system/files"
)

// Transcript writes transcript.txt, which shows each step's command, output and duration, as an operator would paste them into
// a ticket. The file has only printable characters, so it is safe to show on a terminal. evidence.json has the raw output.
type Transcript struct {
	mu   sync.Mutex
	file *files.Record
	said bool // Say has already written all of the runbook's output
	kept int  // bytes recorded so far for the commands of a runbook or a team
	full bool // maxKept was reached, so further commands are abridged

	input lastInput
}

// The evidence is held in memory, so it keeps maxInFull steps with their output, and maxSteps steps in total. A loop that polls
// every second exceeds maxInFull within an hour, and a loop without a pause exceeds maxSteps within ten minutes.
const (
	maxInFull = 2000
	maxSteps  = 10_000
)

// AddStep records a step in the evidence and in the transcript.
func (r *Recorder) AddStep(step harness.StepRecord) error {
	step, err := r.Transcript.limitSize(r.maskStep(step))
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
	withholdIn(r.Output, &step)
	return r.Transcript.Add(step)
}

// SortSteps sorts the steps in the order in which they began. The commands of a runbook or a team can finish in any order.
func (r *Recorder) SortSteps() {
	r.update(func(ev *harness.Evidence) {
		ev.Steps = slices.SortedStableFunc(slices.Values(ev.Steps), func(a, b harness.StepRecord) int { return a.Number - b.Number })
	})
}

// maxKept limits the bytes recorded for the commands of a runbook or a team, including input and output. A polling script could
// otherwise fill the disk, which also holds the operation log.
const maxKept = 64 << 20

// limitSize returns the step unchanged until maxKept is reached, and abridged afterwards. It notes in the transcript when the
// limit is reached.
func (t *Transcript) limitSize(s harness.StepRecord) (harness.StepRecord, error) {
	if s.By == "" {
		return s, nil // a procedure has a fixed number of steps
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
	indent(&b, "  < ", t.input.shorten(s.Number, s.Input))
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

// Say adds a line that a runbook printed, which must be filtered already.
func (t *Transcript) Say(at time.Duration, by, line string) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.printf("%8.3fs  %s: %s\n", at.Seconds(), by, harness.Printable(line))
}

// printf writes to the file; t.mu is held.
func (t *Transcript) printf(format string, args ...any) error {
	if _, err := fmt.Fprintf(t.file, format, args...); err != nil {
		return fmt.Errorf("write the transcript: %w", err)
	}
	return nil
}

// Told sets whether all of the runbook's output was already written by Say, so that Add does not repeat it.
func (t *Transcript) Told(all bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.said = all
}

// Intact returns an error if anything else has modified the file.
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
