package sections

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
)

// Observation is one entry in the header of a failed drill: a runbook line or a group of hosts, and what happened there.
type Observation struct {
	Name    string   // such as "stopped at"
	Subject string   // "restore.sh:12 on db-1"
	Quote   string   // a command, a path or a message
	Result  string   // how the command ended
	Diff    []string // each line begins with "- " or "+ "
	More    string   // counts the parts that had no room
}

// The names of observations.
const (
	nameWhere   = "where"
	nameStopped = "stopped at"
	nameFailed  = "failed"
	nameBefore  = "just before"
	nameFirst   = "first error"
	nameLogged  = "etcd logged"
	nameDown    = "down"
	nameChanged = "changed"

	nameLastError = "last error"
)

// Head returns the subject with its quote.
func (o Observation) Head() string { return withColon(o.Subject, o.Quote) }

// withColon puts a colon between two texts, unless one of them is empty.
func withColon(first, second string) string {
	if first == "" || second == "" {
		return first + second
	}
	return first + ": " + second
}

// observe adds the observations of a drill that did not pass to its header, except those that the cause already states.
func observe(result *Result, r reports.Report) {
	if r.Verdict == harness.Held {
		return
	}
	facts := cmp.Or(r.Facts, &reports.Facts{})
	h := header{Result: result, cause: r.Cause}
	stop, failed := r.StoppedAt, facts.FailedChange
	if stop != nil {
		result.point(stop.File, stop.Line)
	}
	if failed != nil && stop != nil && failed.Place != "" && failed.Place == stop.Place { // a job in the background
		merged := *stop
		merged.Host = failed.Host
		merged.Command = failed.Command
		merged.Output = cmp.Or(failed.Output, stop.Output)
		merged.FirstError = cmp.Or(failed.FirstError, stop.FirstError)
		stop = &merged
		failed = nil
	}
	if c := failed; c != nil {
		result.point(c.File, c.Line)
		h.addCommand(nameFailed, c.Place, c.Step, c.Host, c.Command, h.resultOf(failureWords(*c), c.Output))
		h.addFirstError(c.FirstError)
	}
	if stop != nil {
		h.addCommand(nameStopped, stop.Place, stop.Step, stop.Host, stop.Command, h.resultOf(stopWords(*stop), stop.Output))
		h.addFirstError(stop.FirstError)
	}
	if c := facts.FailedBefore; c != nil {
		h.addFailedBefore(*c)
	}
	if facts.Logged != "" {
		h.Observations = append(h.Observations, Observation{Name: nameLogged, Result: facts.Logged})
	}
	h.addLastError(r.Applications)
	down := slices.Clone(facts.Down)
	slices.SortStableFunc(down, func(a, b reports.Down) int { return cmp.Compare(downRank(a), downRank(b)) })
	h.addDown(down)
	h.addChanges(down)
}

// repeatsFacts reports whether a finding only says where the recovery stopped, or why a program is down.
func repeatsFacts(f harness.Finding, r reports.Report) bool {
	return (r.StoppedAt != nil && f.Check == "procedure-completed") ||
		(r.Facts != nil && slices.ContainsFunc(r.Facts.Down, func(d reports.Down) bool { return quotes(words.FirstLine(f.Detail), d.LastWords) }))
}

// header builds the observations of a result's header.
type header struct {
	*Result
	cause *reports.Cause
}

// unsaid returns a message on one line, or "" if the header has quoted it already.
func (h header) unsaid(message string) string {
	if quotes(h.Sentence, message) || (h.Cause != nil && quotes(h.Cause.Line.Result, message)) ||
		slices.ContainsFunc(h.Observations, func(o Observation) bool { return quotes(o.Result, message) }) {
		return ""
	}
	return strings.Join(strings.Fields(message), " ")
}

// quotes reports whether a text has the end of a message. A quotation may lack the message's prefix.
func quotes(text, message string) bool {
	const ending, shortest = 40, 12 // letters
	message = strings.Join(strings.Fields(message), " ")
	letters := []rune(strings.TrimRight(strings.TrimPrefix(message, "Error: "), ".:"))
	return len(letters) >= shortest && strings.Contains(text, string(letters[max(len(letters)-ending, 0):]))
}

// resultOf returns how a command ended, or "" if the cause has quoted its error.
func (h header) resultOf(ending, output string) string {
	if quotes(h.Sentence, output) {
		return ""
	}
	return withColon(ending, h.unsaid(output))
}

// addCommand adds a failed command. If the cause blames the same command on the same host, the details are merged into the
// cause's line instead.
func (h header) addCommand(name, place string, step int, host, command, result string) {
	o := Observation{Name: name, Subject: where(place, step, host), Quote: words.FirstLine(command), Result: result}
	if c := h.cause; c != nil && h.Cause.Line.Result == "" && (harness.ParsePlace(place).IsWithin(c.Place) || (place == "" && step > 0 && step == c.Step)) {
		if host == "" || c.Host == "" || host == c.Host {
			line := &h.Cause.Line
			line.Subject = where(c.Place, c.Step, cmp.Or(host, c.Host))
			line.Quote = cmp.Or(o.Quote, line.Quote)
			line.Result = result
			return
		}
		if result == "" { // the line failed on another host too, as the cause says
			return
		}
	}
	h.Observations = append(h.Observations, o)
}

// addFirstError adds the first error of the command above, unless the header has quoted it.
func (h header) addFirstError(message string) {
	message = h.unsaid(message)
	if message != "" {
		h.Observations = append(h.Observations, Observation{Name: nameFirst, Result: message})
	}
}

// addLastError adds the journal of the first application that logged an error. It quotes that error, unless the part of the
// header that fits a screen has it.
func (h header) addLastError(applications []reports.Application) {
	app := lists.Find(applications, func(app reports.Application) bool { return app.LastError != nil })
	if app == nil {
		return
	}
	e := app.LastError
	o := Observation{Name: nameLastError, Subject: fmt.Sprintf("%s on %s, in %s", e.Unit, e.Host, e.File), Result: e.Text}
	if quotes(words.Clip(h.Sentence, maxScreenSentence), e.Text) {
		o.Result = ""
	}
	h.Observations = append(h.Observations, o)
}

// addFailedBefore adds a command that failed just before the recovery stopped, unless the header has quoted its error.
func (h header) addFailedBefore(c reports.FailedChange) {
	if message := h.unsaid(cmp.Or(c.FirstError, c.Output)); message != "" {
		o := Observation{Name: nameBefore, Subject: where(c.Place, c.Step, c.Host), Quote: c.Command, Result: withColon(failureWords(c), message)}
		h.Observations = append(h.Observations, o)
	}
}

func failureWords(c reports.FailedChange) string {
	switch {
	case c.ExitCode == 0:
		return ""
	case c.Ignored:
		return fmt.Sprintf("exit status %d, which the runbook ignores", c.ExitCode)
	}
	return fmt.Sprintf("exit status %d", c.ExitCode)
}

func stopWords(s reports.Stop) string {
	switch {
	case s.TimedOut && s.Output != "":
		return "last output before the deadline"
	case s.TimedOut:
		return "still running at the deadline"
	case s.ExitCode == 0:
		return ""
	case s.Output == "":
		return fmt.Sprintf("exit status %d, no output", s.ExitCode)
	}
	return fmt.Sprintf("exit status %d", s.ExitCode)
}

// downRank is a sort key that puts members first if the recovery made them exit with an error message.
func downRank(d reports.Down) int {
	switch {
	case d.SinceDisaster:
		return 2
	case d.LastWords == "":
		return 1
	}
	return 0
}

// addDown adds a line for all hosts whose program has the same exit message.
func (h header) addDown(down []reports.Down) {
	type fate struct{ program, remark, words string }
	fateOf := func(d reports.Down) fate {
		f := fate{program: d.Program, words: h.unsaid(cmp.Or(d.LastWords, d.State))}
		if d.SinceDisaster {
			f.remark = ", since the disaster"
		}
		if f.words == "" && d.LastWords != "" {
			f.remark += ", with the error above"
		}
		return f
	}
	for _, f := range lists.Distinct(down, fateOf) {
		hosts := lists.Map(lists.Filter(down, func(d reports.Down) bool { return fateOf(d) == f }), func(d reports.Down) string { return d.Host })
		h.Observations = append(h.Observations, Observation{Name: nameDown, Subject: f.program + " on " + words.And(hosts) + f.remark, Quote: f.words})
	}
}

// addChanges adds the last changes to the files of the members that are down.
func (h header) addChanges(down []reports.Down) {
	var effects []reports.Effect
	for _, d := range down {
		if e := d.LastChange; e != nil {
			effects = append(append(effects, *e), d.EarlierChanges...)
			h.point(e.File, e.Line)
		}
	}
	for _, g := range groupEffects(effects) {
		subject := where(g.Place, g.Step, words.And(g.hosts)) + " " + effectWords(g.Effect)
		h.Observations = append(h.Observations, Observation{Name: nameChanged, Subject: subject, Quote: g.Name, Diff: diffOf(g.Effect)})
	}
}

// effectGroup is an effect that one line had on several hosts.
type effectGroup struct {
	reports.Effect
	hosts []string
}

func groupEffects(effects []reports.Effect) (groups []effectGroup) {
	index := map[[4]string]int{}
	for _, e := range effects {
		key := [4]string{where(e.Place, e.Step, ""), effectWords(e), e.Name, strings.Join(diffOf(e), "\n")}
		i, seen := index[key]
		if !seen {
			i = len(groups)
			index[key] = len(groups)
			groups = append(groups, effectGroup{Effect: e})
		}
		if e.Host != "" && !slices.Contains(groups[i].hosts, e.Host) {
			groups[i].hosts = append(groups[i].hosts, e.Host)
		}
	}
	return groups
}

// effectWords returns the words before the name of an effect's object, such as "removed a member".
func effectWords(e reports.Effect) string {
	switch {
	case e.Change == harness.ChangeMode && e.Before == e.After: // the mode of a parent directory or a contained file changed
		return "changed the effective permissions"
	case e.Change == harness.ChangeMode, e.Change == harness.ChangeOwner:
		return fmt.Sprintf("changed the %s from %s to %s", e.Change, e.Before, e.After)
	case e.Object == harness.ObjectData:
		return string(e.Change) + " a data directory"
	case e.Object == harness.ObjectConfiguration:
		return string(e.Change) + " a file"
	}
	return fmt.Sprintf("%s a %s", e.Change, e.Object)
}

// maxNewLines is the length up to which a new file, such as a drop-in, is shown. A longer one is mostly a copy.
const maxNewLines = 8

// diffOf returns the lines that a file lost and gained, unless it was removed, or is new and long.
func diffOf(e reports.Effect) []string {
	if e.Change == harness.ChangeRemoved || (e.Change == harness.ChangeCreated && len(e.Removed) == 0 && len(e.Added) > maxNewLines) {
		return nil
	}
	marked := func(mark string, lines []string) []string {
		return lists.Map(lines, func(line string) string { return mark + strings.Join(strings.Fields(line), " ") })
	}
	return slices.Concat(marked("- ", e.Removed), marked("+ ", e.Added))
}
