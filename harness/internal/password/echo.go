package password

import (
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

// builtinWithValues matches the start of a test, of `eval "$(cat FILE)"` and of `: "${NAME:=VALUE}"`, as `set -x` prints them.
const builtinWithValues = `(?::|eval|'\['|\[\[?|test) `

// commandWithValues matches the start of a command that only assigns or tests values.
const commandWithValues = `(?:` + beforeValue + `|` + builtinWithValues + `)`

var (
	hasValues = lazyregexp.New(`^` + commandWithValues)
	// testsFile matches the test of one file, whose path stays visible.
	testsFile = lazyregexp.New(`^(?:'\['|\[\[?|test) (?:'?!'? )?-[bcdefhLprsSwx] \S+(?: '?\]\]?'?)?$`)
	// echoedValue matches the text before the first value, whatever follows the plus sign in PS4. `: "${NAME:=VALUE}"` prints no name.
	echoedValue = lazyregexp.New(`^\+.*?(?:[^\w-]` + assignmentStart + `| : )`)
	startsTrace = lazyregexp.New(`(?:^|[^\w.])(?:set|sh|bash|dash)(?: +[-+]\w*o +\w+| +[-+]\w+)* +-[a-zA-Z]*[xv]|xtrace|-o verbose`)
	anyPrompt   = lazyregexp.New(`(?:^|[\s"])\++ `)
	// assignsText matches a line that gives a variable a here-document or a literal text without NAME=, as `set -v` prints it.
	assignsText   = lazyregexp.New(`(?:\bread |^\s*` + beforeValue + `"?\$\()[^<]*<<(?:[^<]|<\s*"?[^\s"$])|printf -v `)
	leadingPrompt = lazyregexp.New(`^\s*\++ `)
	// commandOrMessage matches a line of several words that is unlike a part of a JSON or YAML document.
	commandOrMessage = lazyregexp.New(`^(?:\s*\+|[^\s"{}])\S*\s+\S`)
	// beforeProgram captures what follows the unquoted assignments at the start of a command.
	beforeProgram = lazyregexp.New(`^(?:\w+=[^\s']* )+(.+)`)
)

// echoFilter masks the values that a shell echoes. That includes each assignment and each test under `set -x`, because the output
// does not show whether they come from a sourced file.
//
// dash prints a value without quotes, and so does bash in [[ ]]. Its later lines can have the same bytes as any other output, even
// as the next command. So the filter does not look for the end of a value. It keeps only the vocabulary in the rest of the output.
type echoFilter struct {
	isRestricted bool // a value has begun, so only the vocabulary is kept
	afterSetting bool // NAME= of one of the fileSettings has been printed, so their words are masked
	followsEcho  bool // no commandOrMessage has followed the last echo
}

// minClipped is less than the bytes that a drill keeps of an output whose middle or beginning it omits.
const minClipped = 15 << 10

// learnTracing notes whether a script turns on `set -x` or `set -v`, and with which prompt.
func (m *Masker) learnTracing(script string) {
	m.mayTrace = m.mayTrace || startsTrace.MatchString(script)
	m.prompts.learn(script)
}

// mayHaveClippedValue reports whether an output may have a trace, and may have lost the line on which a value begins.
func (m *Masker) mayHaveClippedValue(output string) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return len(output) >= minClipped && m.mayTrace && (anyPrompt.MatchString(output) || len(m.prompts) > 0)
}

// apply masks the next lines of an output.
func (f *echoFilter) apply(m *Masker, output string) string {
	mayHaveEcho := strings.ContainsAny(output, "+=") || m.mayTrace || len(m.prompts) > 0
	if !mayHaveEcho && *f == (echoFilter{}) {
		return output
	}
	var masked strings.Builder
	for line := range strings.Lines(output) {
		text := strings.TrimRight(line, "\r\n")
		parts := strings.Split(text, `\n`) // Ansible quotes the output of a task as JSON
		for i, part := range parts {
			parts[i] = f.line(m, part)
		}
		masked.WriteString(strings.Join(parts, `\n`) + line[len(text):])
	}
	return masked.String()
}

func (f *echoFilter) line(m *Masker, line string) string {
	plain := colour.ReplaceAllString(line, "")
	masked, isEcho := m.maskEcho(plain)
	valueAt := m.settings.valueIn(plain)
	f.isRestricted = f.isRestricted || (m.mayTrace && assignsText.MatchString(plain))
	switch {
	case f.isRestricted:
		prompt := leadingPrompt.FindString(masked)
		masked = prompt + m.keepVocabulary(masked[len(prompt):])
	case isEcho:
	case f.afterSetting:
		masked = m.maskSettings(plain)
	case valueAt >= 0:
		masked = plain[:valueAt] + m.maskSettings(plain[valueAt:])
	}
	if f.followsEcho && !isEcho && !commandOrMessage.MatchString(masked) { // a value may consist of common words and numbers
		return mask
	}

	f.isRestricted = f.isRestricted || isEcho
	f.afterSetting = f.afterSetting || valueAt >= 0
	f.followsEcho = isEcho
	if masked == plain {
		return line
	}
	return masked
}

// maskEcho masks the values in a line of `set -x`, and reports whether it is such a line.
func (m *Masker) maskEcho(line string) (masked string, isEcho bool) {
	var visible, command string
	if at := m.prompts.find(line); at >= 0 {
		command = line[at:]
		visible = line[:at] + hasValues.FindString(command)
	} else if !strings.HasPrefix(line, "+  ") { // an indented line of a diff
		_, command, _ = strings.Cut(line, " ")
		visible = echoedValue.FindString(line)
	}

	hasOnlyArguments := !hasValues.MatchString(command) && isKnownProgram(strings.Fields(command)) // as in `dd if=a`
	if visible == "" || hasOnlyArguments || testsFile.MatchString(command) {
		return line, false
	}
	if visible == line && !strings.Contains(command, "'") {
		return line, true
	}

	masked = strings.ReplaceAll(visible, "'", "") + mask
	// dash prints `NAME=VALUE program` like a value with a blank.
	if call := beforeProgram.FindStringSubmatch(command); call != nil && isKnownProgram(strings.Fields(call[1])) {
		masked += " " + m.keepVocabulary(call[1])
	}
	return masked, true
}
