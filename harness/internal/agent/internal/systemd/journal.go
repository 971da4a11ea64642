//go:build linux

package systemd

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"iter"
	"os/exec"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/lifecycle"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// entry is an entry of the journal: see systemd.journal-fields(7).
type entry struct {
	Cursor   string  `json:"__CURSOR"`
	Message  message `json:"MESSAGE"`
	Priority string  `json:"PRIORITY"` // "0" to "7", as in syslog
	PID      string  `json:"_PID"`
	From     string  `json:"_SYSTEMD_UNIT"`
	About    string  `json:"UNIT"` // only systemd sets it
}

// message is a string, or an array of bytes if it is not printable: see --output=json in journalctl(1).
type message string

func (m *message) UnmarshalJSON(text []byte) error {
	var raw []byte
	if json.Unmarshal(text, (*string)(m)) != nil && json.Unmarshal(text, &raw) == nil {
		*m = message(raw)
	}
	return nil
}

var asEntries = []string{"--output=json", "--all", "--output-fields=MESSAGE,PRIORITY,_PID,_SYSTEMD_UNIT,UNIT"}

func entries(r io.Reader) iter.Seq[entry] {
	return func(yield func(entry) bool) {
		for all := json.NewDecoder(r); all.More(); {
			var e entry
			if all.Decode(&e) != nil || !yield(e) {
				return
			}
		}
	}
}

// follow calls each for every journal entry after since, until ctx is done. It does not filter by unit, because with etcd's
// unit in its arguments journalctl would match `pkill -f etcd`. It selects by time, because a container's boot ID is the same
// after a reboot.
func follow(ctx context.Context, since time.Time, each func(entry)) {
	from := fmt.Sprintf("--since=@%d.%06d", since.Unix(), since.Nanosecond()/1000)
	wait.Repeat(ctx, time.Second, func(ctx context.Context) {
		cmd := exec.CommandContext(ctx, "journalctl", append([]string{"--follow", "--no-tail", from}, asEntries...)...)
		out, err := cmd.StdoutPipe()
		if err != nil || cmd.Start() != nil {
			return
		}
		for e := range entries(out) {
			from = "--after-cursor=" + e.Cursor
			each(e)
		}
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
	})
}

// journalLimit is the timeout for a journal query, during which the unit is blocked.
const journalLimit = 10 * time.Second

// lastWords returns the logged reason why an invocation of a unit failed. If systemd stopped the unit, only systemd's messages
// are used.
func lastWords(ctx context.Context, invocation string, bySystemd bool) string {
	ctx, cancel := context.WithTimeout(ctx, journalLimit)
	defer cancel()
	_, _ = run(ctx, "journalctl", "--sync") // journald may not have read all output yet
	argv := []string{"journalctl", "--lines=500", "INVOCATION_ID=" + invocation}
	if !bySystemd {
		argv = append(argv, "+", "_SYSTEMD_INVOCATION_ID="+invocation)
	}
	text, _ := run(ctx, append(argv, asEntries...)...)
	return reasonIn(entries(strings.NewReader(text)))
}

// reasonIn finds the reason for a failure, preferring etcd's messages to systemd's. In etcd 3.4, only the priority identifies a
// fatal line.
func reasonIn(journal iter.Seq[entry]) string {
	const critical, warning, maxWords = "2", "4", 300
	var output lifecycle.LastWords
	var fatal, systemds string
	for e := range journal {
		switch text := string(e.Message); {
		case e.About != "":
			if e.Priority <= warning {
				systemds = cmp.Or(systemds, text)
			}
		case e.Priority <= critical && !strings.HasPrefix(text, "{"):
			fatal = cmp.Or(fatal, text)
		default:
			output.Add([]byte(text))
		}
	}
	return words.ClipMiddle(strings.TrimSpace(cmp.Or(fatal, output.String(), systemds)), maxWords)
}
