package manual

import (
	"bytes"
	"context"
	"io"
	"strings"
	"sync"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/wait"
	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

const (
	// maxScrollback is how many bytes of a terminal's output are held.
	maxScrollback = 8 << 10
	// terminalLag is how long output may take to arrive through nested ssh sessions. The shell waits meanwhile, so no prompt follows it.
	terminalLag = 60 * time.Millisecond
)

var (
	// controlSequence matches the CSI and OSC sequences of ECMA-48, and other control characters.
	controlSequence = lazyregexp.New(`\x1b\[[0-?]*[ -/]*[@-~]|\x1b\][^\a\x1b]*(\a|\x1b\\)|\x1b[=>]|[\x00-\x08\x0b-\x1f]`)
	// toolResult matches the lines in which etcd's tools report an error, or the paths of a restore.
	toolResult = lazyregexp.New(`(?m)^(Error: .*|.*\trestored snapshot\t.*)\n`)
)

// terminal holds the latest output of one person's shell. A typed line writes to the terminal directly, so its error message can be
// read nowhere else.
type terminal struct {
	mu         sync.Mutex
	output     []byte // since the last typed line began
	fullScreen bool   // tmux or an editor draws the screen, so the output is not that of one command
	lastStep   int
}

func (r *Recovery) terminalOf(by string) *terminal {
	t, _ := r.terminals.LoadOrStore(by, &terminal{})
	return t.(*terminal)
}

// WatchTerminal returns the streams for a person's shell. The errors that it prints are recorded with the typed lines.
func (r *Recovery) WatchTerminal(by string, s harness.Streams) harness.Streams {
	for _, stream := range []*io.Writer{&s.Out, &s.Err} {
		if *stream != nil {
			*stream = io.MultiWriter(r.terminalOf(by), *stream)
		}
	}
	return s
}

func (t *terminal) Write(p []byte) (int, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.output = append(t.output, p...)

	// These switch to xterm's alternate screen, and back.
	entered := bytes.LastIndex(t.output, []byte("\x1b[?1049h"))
	left := bytes.LastIndex(t.output, []byte("\x1b[?1049l"))
	if entered != left {
		t.fullScreen = entered > left
		t.output = t.output[max(entered, left):]
	}

	if extra := len(t.output) - maxScrollback; extra > 0 {
		_, t.output, _ = bytes.Cut(t.output[extra:], []byte("\n")) // a part of a password would not be masked
	}
	return len(p), nil
}

// begin is called before each of the person's steps.
func (t *terminal) begin(step int) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.lastStep = step
	t.output = nil
}

// outputOf returns the end of a typed line's output if it failed, and otherwise only the results of etcd's tools.
func (t *terminal) outputOf(ctx context.Context, step harness.StepRecord, code int) string {
	if (code == 0 && step.Looks) || wait.For(ctx, terminalLag) != nil {
		return ""
	}
	t.mu.Lock()
	defer t.mu.Unlock()

	hadSteps := t.lastStep != step.Number // they have recorded their own output
	failedScript := code != 0 && !step.Looks && step.Host == ""
	if t.fullScreen || (hadSteps && !failedScript) {
		return ""
	}
	text := controlSequence.ReplaceAllString(string(t.output), "")
	if code == 0 {
		return strings.Join(toolResult.FindAllString(text, -1), "")
	}
	return text
}
