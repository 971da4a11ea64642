package userjob

import (
	_ "embed" // for the script
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
)

//go:embed files/trace.bash
var traceScript string

// traceDir is writable even in a unit's sandbox. The path is repeated in files/trace.bash.
const traceDir = "/dev/shm/firedrill-job"

// tracedLine is one execution of a line.
type tracedLine struct {
	script   layout.File // zero: the line is cron's own command
	number   int
	statuses []string // the exit statuses of the line's last pipeline
	printed  string
	backups  int // the number of backups on the host before the line, if counted
}

// parseTrace returns the lines in a log, in order.
func parseTrace(logged string, scripts []layout.File) (lines []tracedLine) {
	for _, event := range strings.Split(logged, "\036")[1:] {
		head, printed, _ := strings.Cut(event, "\n")
		fields := strings.Split(head, "\037")
		if len(fields) != 4 {
			continue
		}
		next := tracedLine{printed: printed}
		next.backups, _ = strconv.Atoi(fields[3])
		at := slices.IndexFunc(scripts, func(f layout.File) bool { return path.Base(f.Path) == path.Base(fields[1]) })
		if at >= 0 {
			number, _ := strconv.Atoi(fields[2])
			next.script = scripts[at]
			next.number = number - 1 // without the inserted line
		}
		n := len(lines) - 1
		switch inLibrary := at < 0 && fields[1] != ""; {
		case n < 0:
			lines = append(lines, next)
		case inLibrary || (lines[n].script.Path == next.script.Path && lines[n].number == next.number):
			lines[n].printed += printed
		default:
			lines[n].statuses = strings.Fields(fields[0])
			lines = append(lines, next)
		}
	}
	return lines
}

// source returns the first line of the command, and its whole text.
func (l tracedLine) source() (first int, text string) {
	all := strings.Split(string(l.script.Content), "\n")
	if l.number < 1 || l.number > len(all) {
		return 0, ""
	}
	goesOn := func(number int) bool {
		return strings.HasSuffix(all[number-1], `\`) || strings.HasSuffix(all[number-1], "|")
	}
	first, last := l.number, l.number
	for first > 1 && goesOn(first-1) {
		first--
	}
	for last < len(all) && goesOn(last) {
		last++
	}
	return first, strings.Join(strings.Fields(strings.ReplaceAll(strings.Join(all[first-1:last], "\n"), "\\\n", " ")), " ")
}

func (l tracedLine) failed() bool {
	const brokenPipe = "141"
	return slices.ContainsFunc(l.statuses, func(status string) bool { return status != "0" && status != brokenPipe })
}

// hiddenByPipe reports whether the line failed, and its status was 0 all the same.
func (l tracedLine) hiddenByPipe() bool { return l.failed() && l.statuses[len(l.statuses)-1] == "0" }

// culprit returns the first line of a script that failed with a message, or else the first that failed. If none failed and
// the backup is gone, it returns the last line that removes files.
func culprit(lines []tracedLine, gone bool) (found tracedLine, ok bool) {
	var failed []tracedLine
	for _, l := range lines {
		_, text := l.source()
		switch calls := shellscan.Calls(text); {
		case text == "":
		case l.failed() && (!slices.ContainsFunc(calls, shellscan.Call.Answers) || strings.Contains(l.printed, "command not found")):
			failed = append(failed, l)
		case gone && removes(text):
			found = l
			ok = true
		}
	}
	if len(failed) == 0 {
		return found, ok
	}
	return failed[max(0, slices.IndexFunc(failed, func(l tracedLine) bool { return l.printed != "" }))], true
}

// failedAtEnd returns the last executed line, and whether it failed. It covers a failed test command, which culprit ignores but
// which stops a script under `set -e`.
func failedAtEnd(lines []tracedLine) (tracedLine, bool) {
	for _, l := range slices.Backward(lines) {
		if _, text := l.source(); text != "" {
			return l, l.failed()
		}
	}
	return tracedLine{}, false
}
