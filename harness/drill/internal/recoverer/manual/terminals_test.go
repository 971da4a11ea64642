package manual

import (
	"context"
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
)

func TestOutputThatIsRecordedForATypedLine(t *testing.T) {
	for name, c := range map[string]struct {
		before, typed, printed, want string
		code                         int
		nested                       bool
	}{
		"a failure":        {before: "old\r\n", printed: "\x1b[31mrm: denied\x1b[0m\r\n", code: 1, want: "rm: denied\n"},
		"typed ahead":      {typed: "Straypw-444\r", printed: "Straypw-444\r\nfailed\r\n", code: 1, want: "***\nfailed\n"},
		"an inner shell":   {printed: "hello\r\nops@m1:~$ a!b\r\nbash: !b: event not found\r\n", code: 1, want: "hello\n"},
		"a success":        {printed: "a value\r\n"},
		"a hidden error":   {printed: "a value\r\nError: not empty\r\n", want: "Error: not empty\n"},
		"in tmux":          {before: "\x1b[?1049h", printed: "another pane\r\n", code: 1, want: "in the pane\n"},
		"after an editor":  {printed: "\x1b[?1049ha file\x1b[?1049lfailed\r\n", code: 1, want: "failed\n"},
		"behind ssh":       {printed: "Error: on another host\r\n", code: 1, nested: true},
		"a very long line": {printed: strings.Repeat("x", 2*maxScrollback) + "\r\nfailed\r\n", code: 1, want: "failed\n"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			screen := &terminal{panes: func(context.Context) []string {
				return []string{"ops@m2:~$ rm x\nearlier\nops@m2:~$\n", "root@m1:/var# rm x\nin the pane\n\n\n", "a log\n"}
			}}
			fmt.Fprint(screen, c.before)
			screen.begin(1)
			if c.nested {
				screen.begin(2)
			}
			fmt.Fprint(keyboard{screen, func() {}}, c.typed)
			fmt.Fprint(screen, c.printed)
			if got := screen.outputOf(t.Context(), harness.StepRecord{Number: 1, Host: "m1", Command: "rm x"}, c.code); got != c.want {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}

func TestASecondTerminalDoesNotAddToALinesOutput(t *testing.T) {
	var r Recovery
	enter := func(line string) harness.Streams {
		s := r.WatchTerminal("ann", harness.Streams{In: strings.NewReader(line), Out: io.Discard, Err: io.Discard}, nil)
		if _, err := io.ReadAll(s.In); err != nil {
			t.Fatal(err)
		}
		return s
	}
	logs := enter("journalctl -f\r")
	work := enter("rm x\r")
	screen := r.terminalOf("ann")
	screen.begin(1)
	fmt.Fprint(work.Out, "denied\r\n")
	fmt.Fprint(logs.Out, "\x1b[?1049ha log\r\n")
	if got := screen.outputOf(t.Context(), harness.StepRecord{Number: 1}, 1); got != "denied\n" {
		t.Errorf("got %q, want only the error of rm", got)
	}
}

func TestNoStepGetsTheOutputOfAnUnknownCommand(t *testing.T) {
	var screen terminal
	screen.begin(2)
	fmt.Fprint(&screen, "bash: Stray/pw: No such file or directory\r\n")
	for _, step := range []harness.StepRecord{{Number: 2, Command: unknownCommand}, {Number: 1, Command: "./login.sh"}} {
		if got := screen.outputOf(t.Context(), step, 127); got != "" {
			t.Errorf("%s: got %q, want no output", step.Command, got)
		}
	}
}
