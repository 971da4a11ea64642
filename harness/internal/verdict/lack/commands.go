package lack

import (
	"path"
	"slices"
	"strings"
	"unicode"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/location"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/internal/verdict/traced"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// IsNamedIn reports whether a text has the whole name of the missing dependency, or of the program that could not reach it.
func IsNamedIn(s harness.Sighting, text string) bool {
	return hasName(text, path.Base(s.Missing.Name)) || (s.Program != "" && hasName(text, path.Base(s.Program)))
}

// maskedName is what the evidence has instead of a name that may be a password, or a part of one.
const maskedName = "***"

// maskedLogin matches the flag by which etcdctl or curl gets a password.
var maskedLogin = lazyregexp.New(`\s(?:(?:--user[= ]|-u ?)\S+:|--password[= ])["']?\*\*\*`)

// hasName reports whether a text has a name, also as the default of a variable. A part of a longer name does not count. A masked
// name may be any masked word but that of a maskedLogin, so in doubt the runbook is not blamed.
func hasName(text, name string) bool {
	if name == maskedName {
		text = maskedLogin.ReplaceAllString(text, "")
	}

	inName := func(r rune) bool {
		isAlphanumeric := unicode.IsLetter(r) || unicode.IsDigit(r)
		return isAlphanumeric || r == '_' || r == '-'
	}

	for from := 0; name != ""; {
		at := strings.Index(text[from:], name)
		if at < 0 {
			break
		}
		before := text[:from+at]
		after := text[from+at+len(name):]
		begins := before == "" || !inName(rune(before[len(before)-1])) || strings.HasSuffix(before, ":-")
		ends := after == "" || !inName(rune(after[0]))
		if begins && ends {
			return true
		}
		from += at + 1
	}
	return false
}

// isAbout reports whether a call names the missing dependency, and does not merely print a message.
func isAbout(c shellscan.Call, s harness.Sighting) bool {
	return !c.Is(shellscan.Prints) && IsNamedIn(s, c.Text)
}

// Missed reports whether the command c, and not another one on the same line, ran into the missing dependency s.
func Missed(script traced.Script, c harness.TracedCommand, s harness.Sighting) bool {
	if c.Function || !location.Parse(s.Line).IsWithin(c.Place) {
		return false
	}
	return IsNamedIn(s, c.Text) || !slices.ContainsFunc(script, func(other harness.TracedCommand) bool {
		return other.Place == c.Place && IsNamedIn(s, other.Text) && !traced.Prints(other.Text)
	})
}

var (
	// toolError matches the usual form of a program's error message, as opposed to a runbook's own message.
	toolError = lazyregexp.New(`^(([a-z/][\w./-]*|[\w.]*Error): |Job for |Failed to )`)
	// errorLabel matches a prefix that a runbook's messages share with the errors of many programs.
	errorLabel = lazyregexp.New(`(?i)^(error|fatal):? *$`)
	// followUpError matches the errors of programs that fail when the program that feeds them has failed.
	followUpError = lazyregexp.New(`^(scp|rsync|curl|jq|tar|gzip): `)
)

// Explains reports whether a command that lacked a dependency has failed for that reason. The command may be a whole script,
// such as one passed to ssh, which continued and failed later for another reason.
func Explains(s harness.Sighting, command, output string) bool {
	calls := shellscan.Calls(command)
	if slices.ContainsFunc(calls, func(c shellscan.Call) bool { return c.Ignored && isAbout(c, s) }) {
		return false
	}
	if IsNamedIn(s, command) && traced.IsOneCommand(calls) {
		return true
	}

	lines := strings.Split(strings.TrimSpace(output), "\n")
	if last := len(lines) - 1; isExitMessage(lines[last], s, calls) {
		lines = lines[:last]
	}
	for _, line := range slices.Backward(lines) {
		if isOwnMessage(line, calls) {
			continue
		}
		l, _ := In(line)
		isFailedPull := l.Name == fromRegistry && s.Missing.Kind == harness.LacksImage
		if IsNamedIn(s, line) || l.Name == s.Missing.Name || isFailedPull {
			return true
		}
		if toolError.MatchString(line) && !followUpError.MatchString(line) {
			return false
		}
	}
	return true
}

// isOwnMessage reports whether a line of output begins like a message that one of the calls prints. A mere label, such as "Error:",
// counts only if a function prints it, and a caller's words follow.
func isOwnMessage(line string, calls []shellscan.Call) bool {
	return slices.ContainsFunc(calls, func(c shellscan.Call) bool {
		if !c.Is(shellscan.Prints) || !beginsWithWordsOf(line, c) {
			return false
		}
		start := literalStart(c)
		return !errorLabel.MatchString(start) || slices.ContainsFunc(calls, func(caller shellscan.Call) bool {
			return caller.Program == c.Function && beginsWithWordsOf(line[len(start):], caller)
		})
	})
}

// isExitMessage reports whether a line may be the message of the first `exit` after the call that lacked a dependency.
func isExitMessage(line string, s harness.Sighting, calls []shellscan.Call) bool {
	at := slices.IndexFunc(calls, func(c shellscan.Call) bool { return isAbout(c, s) })
	if at < 0 {
		return false
	}
	later := calls[at:]
	exit := slices.IndexFunc(later, func(c shellscan.Call) bool { return c.Is(shellscan.Exits) })
	return exit > 0 && later[exit-1].Is(shellscan.Prints) && beginsWithWordsOf(line, later[exit-1])
}

func beginsWithWordsOf(text string, c shellscan.Call) bool {
	start := literalStart(c)
	return start != "" && strings.HasPrefix(text, start)
}

// literalStart returns the operands of a call up to the first expansion or format directive.
func literalStart(c shellscan.Call) string {
	text := strings.Join(c.Operands(), " ")
	if variable := strings.IndexAny(text, "$`%\\"); variable >= 0 {
		return text[:variable]
	}
	return text
}

// failedFor reports whether a command has failed because a dependency was missing.
func failedFor(s harness.Sighting, command, output string) bool {
	return !wentOnWithout(s, command) && Explains(s, command, output)
}

// wentOnWithout reports whether a script cannot have failed for a missing dependency, whatever it has printed. That is so if the
// affected calls are harmless, and the script goes on after each without a look at its status.
func wentOnWithout(s harness.Sighting, script string) bool {
	if !slices.Contains([]harness.LackKind{harness.LacksProgram, harness.LacksNetwork, harness.LacksUnit}, s.Missing.Kind) {
		return false
	}
	calls := shellscan.Calls(script)
	found := false
	for i, c := range calls {
		if !isAbout(c, s) {
			continue
		}
		isTested := c.Condition || c.Substituted || slices.ContainsFunc(calls[i+1:], shellscan.Call.ReadsStatus)
		if isTested || !c.Followed || c.Function != "" {
			return false
		}
		found = true
	}
	return found && !mayBeNeeded(s, script)
}
