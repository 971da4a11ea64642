package page

import (
	"cmp"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

var (
	// commandStart matches the name of a program, or an assignment.
	commandStart = lazyregexp.New(`^\s*(?:[a-z./~$][\w./~${}-]*(?:\s|\(\))|[A-Za-z_]\w*=|\[\[? )`)
	// knownOutput matches the lines of etcdctl, kubectl and logs that cannot be commands.
	knownOutput = lazyregexp.New(`^\s*(?:\+-{3}|\{"level":|\d{4}-\d\d-\d\d[ T]\d|[\da-f]{7,16}, |\S+:\d+(?:, | is (?:un)?healthy)|` +
		`Member +[\da-f]+ |Snapshot saved |Finished defragmenting |(?:Error|Deprecated): |[A-Z]+ {2,}[A-Z]+\b|OK\s*$)`)
	// furtherOutput matches lines that may follow knownOutput: table rows, and the settings that `member add` prints.
	furtherOutput = lazyregexp.New(`^\s*(?:\||\S+ {2,}\S+ {2,}\S|ETCD_(?:NAME|INITIAL_\w+)="[^"]*"\s*$)`)
)

// beginsWithCommand reports whether a block begins like a command, and not like a table, a log or a file.
func beginsWithCommand(text string) bool {
	for line := range strings.Lines(text) {
		if isCommand(line) {
			return userPrompt.MatchString(line) || (commandStart.MatchString(line) && !knownOutput.MatchString(line))
		}
	}
	return false
}

// cutOutput blanks the sample output in a block without prompts. It returns the resulting lines, and the first line of output.
func cutOutput(b block) (lines []line, first Excerpt) {
	var commands strings.Builder // since the last output
	inOutput := false
	filled := slices.Collect(strings.Lines(b.text))
	for text := range strings.Lines(cmp.Or(b.written, b.text)) { // a value of --set must not turn output into a command
		l := line{number: b.line + len(lines), text: filled[len(lines)]}
		if l.isCommand() {
			goesOn := inOutput && furtherOutput.MatchString(text) && !isKnownCommand(text)
			inOutput = goesOn || (knownOutput.MatchString(text) && !continues(commands.String()))
		} else if strings.TrimSpace(text) != "" {
			inOutput = false // a comment introduces commands
		}
		if inOutput && l.isCommand() {
			if first.Line == 0 {
				first = Excerpt{Line: l.number, Text: text, Reason: "sample output, not a command"}
			}
			l.text = "\n"
			commands.Reset()
		}
		commands.WriteString(l.text)
		lines = append(lines, l)
	}
	return lines, first
}
