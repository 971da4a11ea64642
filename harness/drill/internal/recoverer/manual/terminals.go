package manual

import (
	"bytes"
	"context"
	"io"
	"strings"
	"sync"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

const (
	// maxScrollback is how many bytes of a terminal's output are held.
	maxScrollback = 8 << 10
	// terminalLag is how long output may take to arrive through nested ssh sessions. The shell waits meanwhile, so no prompt follows it.
	terminalLag = 60 * time.Millisecond
	// unknownCommand is what a team's shell reports instead of a line that may be a password.
	unknownCommand = "(unknown command)"
	// minMasked is the length from which typed text is masked in an output. Shorter text is an answer such as "yes".
	minMasked = 4
)

var (
	// controlSequence matches the CSI and OSC sequences of ECMA-48, and other control characters.
	controlSequence = lazyregexp.New(`\x1b\[[0-?]*[ -/]*[@-~]|\x1b\][^\a\x1b]*(\a|\x1b\\)|\x1b[=>]|[\x00-\x08\x0b-\x1f]`)
	// toolResult matches the lines in which etcd's tools report an error, or the paths of a restore.
	toolResult = lazyregexp.New(`(?m)^(Error: .*|.*[\t ]restored snapshot[\t ].*)\n`)
	// prompt matches the prompt of the team's shells.
	prompt = lazyregexp.New(`(?m)^[\w.-]+@[\w.-]+:\S*[$#]`)
)

// terminal holds the latest output of one shell. A typed line writes to the terminal directly, so its error message can be
// read nowhere else.
type terminal struct {
	panes func(context.Context) []string

	mu         sync.Mutex
	output     []byte // since the last typed line began
	typed      []byte // the input in the same period
	fullScreen bool   // tmux or an editor draws the screen, so the output is not that of one command
	lastStep   int
}

// terminalOf returns the terminal in which a person last pressed Enter.
func (r *Recovery) terminalOf(by string) *terminal {
	t, _ := r.terminals.LoadOrStore(by, &terminal{})
	return t.(*terminal)
}

// WatchTerminal returns the streams for one of a person's shells. The errors that it prints are recorded with the typed lines.
// panes returns the text in each pane of tmux.
func (r *Recovery) WatchTerminal(by string, s harness.Streams, panes func(context.Context) []string) harness.Streams {
	if s.In == nil || s.Out == nil || s.Err == nil {
		return s
	}
	t := &terminal{panes: panes}
	s.In = io.TeeReader(s.In, keyboard{t, func() { r.terminals.Store(by, t) }})
	s.Out = io.MultiWriter(t, s.Out)
	s.Err = io.MultiWriter(t, s.Err)
	return s
}

// keyboard is a writer that gets a terminal's input.
type keyboard struct {
	terminal *terminal
	onEnter  func()
}

func (k keyboard) Write(p []byte) (int, error) {
	t := k.terminal
	t.mu.Lock()
	t.typed = append(t.typed, p...)
	t.typed = t.typed[max(0, len(t.typed)-maxScrollback):]
	t.mu.Unlock()

	if bytes.ContainsAny(p, "\r\n") {
		k.onEnter()
	}
	return len(p), nil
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

	t.output = lastLines(t.output)
	return len(p), nil
}

// lastLines cuts an output to maxScrollback. It keeps whole lines, because a part of a password would not be masked.
func lastLines(output []byte) []byte {
	if extra := len(output) - maxScrollback; extra > 0 {
		_, output, _ = bytes.Cut(output[extra:], []byte("\n"))
	}
	return output
}

// begin is called before each of the person's steps.
func (t *terminal) begin(step int) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.lastStep = step
	t.output = nil
	t.typed = nil
}

// outputOf returns the end of a typed line's output if it failed, and otherwise only the results of etcd's tools.
func (t *terminal) outputOf(ctx context.Context, step harness.StepRecord, code int) string {
	if (code == 0 && step.Looks) || wait.For(ctx, terminalLag) != nil {
		return ""
	}
	if step.Command == unknownCommand {
		t.begin(step.Number) // the shell's error may quote the line, so an enclosing step must not get it either
		return ""
	}
	t.mu.Lock()
	typed := string(t.typed)
	text := controlSequence.ReplaceAllString(string(t.output), "")
	fullScreen := t.fullScreen
	hadSteps := t.lastStep != step.Number // nested steps have recorded their own output
	t.mu.Unlock()

	failedScript := code != 0 && !step.Looks && step.Host == ""
	if hadSteps && !failedScript {
		return ""
	}
	if fullScreen {
		text = string(lastLines([]byte(outputInPanes(t.panes(ctx), step.Command))))
	}
	text = withoutTyping(text, typed)
	if code == 0 {
		return strings.Join(toolResult.FindAllString(text, -1), "")
	}
	return text
}

// withoutTyping removes a person's typing from the output of a command, because it may be a password. A terminal echoes what is
// typed while the command runs, and a shell that the command has opened quotes a line that it cannot parse.
func withoutTyping(output, typed string) string {
	if at := prompt.FindStringIndex(output); at != nil {
		output = output[:at[0]]
	}
	for text := range strings.SplitSeq(controlSequence.ReplaceAllString(typed, "\n"), "\n") {
		for part := range strings.SplitSeq(text, "\x7f") { // the backspace key
			part = strings.TrimSpace(part)
			if len(part) >= minMasked {
				output = strings.ReplaceAll(output, part, "***")
			}
		}
	}
	return output
}

// outputInPanes returns the text after a command, if exactly one pane has that command at its last prompt.
func outputInPanes(panes []string, command string) string {
	var outputs []string
	for _, pane := range panes {
		prompts := prompt.FindAllStringSubmatchIndex(pane, -1)
		if prompts == nil {
			continue
		}
		typed, output, _ := strings.Cut(pane[prompts[len(prompts)-1][1]:], "\n")
		if strings.TrimSpace(typed) == strings.TrimSpace(command) {
			outputs = append(outputs, strings.TrimSpace(output)+"\n")
		}
	}
	if len(outputs) != 1 {
		return ""
	}
	return outputs[0]
}
