package appcheck

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/record"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

const (
	journalTimeout = 10 * time.Second
	maxLoggedError = 300 // characters
)

// These scripts print the host's time, since when a unit or a container runs, and its log. Each entry begins with its time. For a
// unit that does not run, the second line is "stopped", and systemd's entry about a request to stop it, unless a start has followed.
const (
	readUnit = `date +%%s.%%N
systemctl is-active --quiet %[1]s && date +%%s -d "$(systemctl show --property=ActiveEnterTimestamp --value %[1]s)" ||
{ last() { journalctl --quiet --lines=1 "$@" UNIT=%[1]s JOB_TYPE=stop JOB_TYPE=start; }
echo "stopped $([ "$(last --output=cat --output-fields=JOB_TYPE)" != stop ] || last --output=short-unix)"; }
journalctl --quiet --output=short-unix --no-hostname --lines=2000 --unit=%[1]s`
	readContainer = `date +%%s.%%N
docker inspect --format '{{if .State.Running}}{{.State.StartedAt}}{{end}}' %[1]s && docker logs --timestamps --tail 2000 %[1]s 2>&1`
)

// RecordJournals stores the logs of a host's services, and of the containers next to etcd's. Errors before since are not quoted.
func RecordJournals(ctx context.Context, recorder *record.Recorder, shell Shell, host layout.Member, stage harness.ApplicationStage, since time.Duration) error {
	type source struct{ name, script string }
	var sources []source
	for _, s := range host.Services {
		sources = append(sources, source{s.Unit, readUnit})
	}
	if host.Container != nil {
		for _, name := range host.Container.Siblings {
			sources = append(sources, source{name, readContainer})
		}
	}

	for _, s := range sources {
		begun := recorder.Now()
		out, err := shell(ctx, fmt.Sprintf(s.script, words.ScriptWord(s.name)), journalTimeout)
		if err != nil { // the host may be lost
			return nil
		}
		if out.ExitCode != 0 {
			recorder.Say(harness.DrillEvent, host.Host, "the log of %s cannot be read: %s", s.name, oneLine(recorder.Passwords.Output(out.Stderr)))
			continue
		}
		started, stopped, entries := parseJournal(out.Stdout, begun, func(text string) string { return recorder.Passwords.Output(strings.ToValidUTF8(text, "�")) })
		j := harness.Journal{Stage: stage, Host: host.Hostname, Unit: strings.TrimSuffix(s.name, ".service"), StoppedAt: stopped}
		j.Unrestarted = started != nil && *started < recorder.Evidence().Marks[harness.Struck]
		if e := lastError(entries, since); e != nil {
			j.LastError = words.ClipMiddle(singleSpaced(e.Text), maxLoggedError)
			j.ErrorAt = e.At
		}
		if err := recorder.AddJournal(j, entries); err != nil {
			return err
		}
	}
	return nil
}

// parseJournal reads the output of a script that was started at the offset begun. started is nil if the unit does not run.
func parseJournal(output string, begun time.Duration, mask func(string) string) (started *time.Duration, stopped time.Duration, entries []record.LogEntry) {
	clock, output, _ := strings.Cut(output, "\n")
	since, log, _ := strings.Cut(output, "\n")
	now, _ := parseTime(clock)
	if at, ok := parseTime(since); ok {
		started = new(begun + at.Sub(now))
	}
	request, _, _ := strings.Cut(strings.TrimPrefix(since, "stopped "), " ")
	if at, ok := parseTime(request); ok && started == nil {
		stopped = begun + at.Sub(now)
	}

	var entry record.LogEntry
	for line := range strings.Lines(mask(log)) {
		entry.Text = strings.TrimRight(line, "\r\n") // a further line of a message keeps the time of the first
		stamp, text, _ := strings.Cut(entry.Text, " ")
		if at, ok := parseTime(stamp); ok {
			entry = record.LogEntry{At: begun + at.Sub(now), Text: text}
		}
		entries = append(entries, entry)
	}
	return started, stopped, entries
}

// parseTime reads the times of date, journalctl and Docker.
func parseTime(text string) (at time.Time, ok bool) {
	if seconds, err := strconv.ParseFloat(text, 64); err == nil {
		return time.UnixMicro(int64(seconds * 1e6)), true
	}
	at, err := time.Parse(time.RFC3339Nano, text)
	return at, err == nil
}

var errorWords = []string{"error", "fatal", "panic", "exception", "critical", "failed"}

// lastError returns the last entry since an offset that reports an error, or nil. systemd's own entries only say that a program
// has ended, so the program's come first.
func lastError(entries []record.LogEntry, since time.Duration) *record.LogEntry {
	var ofProgram, ofSystemd *record.LogEntry
	for _, e := range entries {
		text := strings.ToLower(e.Text)
		switch {
		case e.At < since || !slices.ContainsFunc(errorWords, func(word string) bool { return strings.Contains(text, word) }):
		case strings.HasPrefix(text, "systemd["):
			ofSystemd = &e
		default:
			ofProgram = &e
		}
	}
	return cmp.Or(ofProgram, ofSystemd)
}
