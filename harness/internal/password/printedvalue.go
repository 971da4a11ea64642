package password

import (
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/password/allowlist"
	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

const (
	// beforeVariable matches what may precede a variable's name: a prompt, or the syntax of a shell. It excludes a flag, a URL's
	// query, a label and a list.
	beforeVariable = `(?:^|[\s>:|\])#$;+` + "`" + `]|&&|(?:export|readonly) ["'])`
	// variableStart captures the name in NAME=, NAME+= and NAME[INDEX]=.
	variableStart = `(\w+)(?:\[[^=\n]*\])?\+?=`
)

var (
	// firstVariable matches a line whose first equals sign is of an assignment, and is not in a string or at the end of base64.
	firstVariable = lazyregexp.New(`^(?:[^="']*?` + beforeVariable + `)` + variableStart + `[^=]`)
	// anyVariable matches each assignment, also after a prompt of dashes.
	anyVariable = lazyregexp.New(`(?:^-+|` + beforeVariable + `)` + variableStart)
	// unnamedValue captures the command that has a value without NAME=, after any prompt: `: "${NAME:=VALUE}"` or a test.
	unnamedValue = lazyregexp.New(`(?:^|\S |[>#$|-]|\B\[[^\]]*\])` +
		`((?::|'\['|\[\[|(?:\[|test)(?: !)? -[nz]) |(?:\[|test) .+ !?= )`)
	// assignsText matches a line that gives a variable a here-document or a literal text, as `set -v` prints it.
	assignsText = lazyregexp.New(`\bread [^<]*<<|printf -v `)
)

// maskPrintedValue masks the value that may begin in a line of a program's output, and reports whether one may. It needs no known
// prompt, so it covers any PS4, `set -v` and `env`.
func (m *Masker) maskPrintedValue(line string) (masked string, hasValue bool) {
	masked = line
	at := m.findValue(line)
	if at >= 0 && followsProblem(line[:at]) { // the rest says why something has failed
		return m.restrict(line), true
	}
	if at >= 0 && at < len(line) {
		masked = line[:at] + mask
	}
	if m.mayTrace && hasUnnamedValue(masked) {
		return m.restrict(masked), true
	}
	return masked, at >= 0
}

// followsProblem reports whether the last word of a text is in an error message. A quote begins another message.
func followsProblem(text string) bool {
	text = text[strings.LastIndexByte(text, '"')+1:]
	return namesProblem(text[:strings.LastIndexByte(text, ' ')+1])
}

// findValue returns where the value of a variable begins in a line, or -1. It is stricter if a script may trace.
func (m *Masker) findValue(line string) int {
	if !strings.Contains(line, "=") {
		return -1
	}
	if !m.mayTrace {
		return m.findFirstValue(line)
	}
	for _, at := range anyVariable.FindAllStringSubmatchIndex(line, -1) {
		if name := line[at[2]:at[3]]; m.settings.assigned[name] || !m.isOrdinaryKey(name) {
			return at[1]
		}
	}
	return -1
}

// findFirstValue is findValue if nothing is known to trace. It leaves a listing of known settings to maskSettings, which needs not
// hide the lines after them.
func (m *Masker) findFirstValue(line string) int {
	at := firstVariable.FindStringSubmatchIndex(line)
	if at == nil {
		return -1
	}
	name := line[at[2]:at[3]]
	isListed := m.settings.hasOnlyLiterals(name) && envLine.MatchString(strings.TrimLeft(line, "# "))
	if isListed || m.isOrdinaryKey(name) {
		return -1
	}
	return at[3] + strings.IndexByte(line[at[3]:], '=') + 1
}

// hasUnnamedValue reports whether a line of `set -x` or `set -v` may have a value without NAME=.
func hasUnnamedValue(line string) bool {
	at := unnamedValue.FindStringSubmatchIndex(line)
	isEcho := at != nil && !testsFile.MatchString(line[at[2]:]) && !namesProblem(line[:at[2]]) // as in `ERROR : …`
	return isEcho || assignsText.MatchString(line)
}

// isOrdinaryKey reports whether NAME= is a part of ordinary output: of a log, as in level=info, of etcd's settings, or of what the
// user's commands spell out, as in `echo "REVISION=$revision"`.
func (m *Masker) isOrdinaryKey(name string) bool {
	_, isSpelledOut := m.spelledOut.Load(name)
	isOfPrograms := allowlist.IsUsual(name) && (name != strings.ToUpper(name) || strings.Contains(name, "_"))
	return isSpelledOut || isOfPrograms
}
