package password

import (
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

// command is a program with its arguments. start and end are the offsets of its text in the file.
type command struct {
	argv       []string
	start, end int
}

var (
	// logicalLine matches a line with the lines that continue it: after a backslash, or within a list.
	logicalLine = lazyregexp.New(`(?:\\\n|[,(\[]\n|.)+`)
	// beforeCommand matches the text before the command of a comment, a shell trace, a unit or a crontab.
	beforeCommand = lazyregexp.New(`^\s*(#+|\++ |Exec\w+=[-+!:]*|(@\w+|[\d*]\S*(\s+\S+){4})(\s+root\b)?)`)
)

// commands returns the commands that a file runs, and those that it has in comments. It may leave out those without a rule.
func (f file) commands() (commands []command) {
	if !namesProgram(f.text, argumentRules) {
		return nil
	}
	switch f.language {
	case shell:
		commands = f.commandsBetween(0, len(f.text))
	case program:
		commands = f.commandsInLiterals()
	case fragment:
		f.text = strings.ReplaceAll(f.text, argQuote, "'")
	case data:
	}
	for _, line := range f.linesWithProgram(argumentRules) {
		prefix := beforeCommand.FindString(f.text[line[0]:line[1]])
		if prefix != "" || f.language == data || f.language == fragment {
			commands = append(commands, f.commandsBetween(line[0]+len(prefix), line[1])...)
		}
	}
	return commands
}

// linesWithProgram returns the offsets of the logical lines that name a program of the rules.
func (f file) linesWithProgram(rules []argumentRule) [][]int {
	if !namesProgram(f.text, rules) {
		return nil
	}
	return slices.DeleteFunc(logicalLine.FindAllStringIndex(f.text, -1), func(line []int) bool {
		return !namesProgram(f.text[line[0]:line[1]], rules)
	})
}

// commandsBetween reads a part of the file as a shell script.
func (f file) commandsBetween(start, end int) (commands []command) {
	var lines []span // each span includes the line's continuation lines
	for line := range strings.Lines(f.text[start:end] + "\n") {
		lines = append(lines, span{start: start, end: min(end, start+len(line))})
		start = lines[len(lines)-1].end
	}
	for i := len(lines) - 2; i >= 0; i-- {
		if strings.HasSuffix(f.value(lines[i]), "\\\n") {
			lines[i].end = lines[i+1].end
		}
	}
	line := func(number int) span { return lines[min(max(number, 1), len(lines))-1] }
	runsArguments := map[string]bool{} // the shell functions that run their arguments, such as retry
	for _, call := range shellscan.Calls(f.text[lines[0].start:end]) {
		c := command{argvOf(call), line(call.Line).start, line(call.Line + strings.Count(call.Text, "\n")).end}
		c.start += max(0, strings.Index(f.text[c.start:c.end], call.Text))
		commands = append(commands, c)
		if call.Function != "" && call.Path == "$@" {
			runsArguments[call.Function] = true
		}
		if runsArguments[call.Path] {
			for _, inner := range shellscan.Of(withoutNumbers(call.Args)) {
				commands = append(commands, command{argvOf(inner), c.start, c.end})
			}
		}
	}
	return commands
}

// withoutNumbers returns the arguments after the leading numbers, as in `retry 3 mysqldump`.
func withoutNumbers(args []string) []string {
	for len(args) > 0 && strings.Trim(args[0], "0123456789") == "" {
		args = args[1:]
	}
	return args
}

func argvOf(call shellscan.Call) []string { return append([]string{call.Path}, call.Args...) }

// commandsInLiterals returns the commands in a non-shell program. It parses each string literal as a shell script, and each
// list of strings as an argument list.
func (f file) commandsInLiterals() (commands []command) {
	lists := map[int]*command{} // keyed by the offset of the opening bracket
	for _, l := range f.literals {
		if f.text[l.start] == '#' {
			continue
		}
		text := strings.Trim(f.value(l.span), f.text[l.start:l.start+1])
		start := l.start + strings.Index(f.value(l.span), text)
		commands = append(commands, f.commandsBetween(start, start+len(text))...)
		if lists[l.bracket] == nil {
			lists[l.bracket] = &command{start: l.start, end: l.start}
		}
		list := lists[l.bracket]
		if strings.Trim(f.text[list.end:l.start], ", \t\r\n") != "" {
			list.argv = append(list.argv, "") // an element that is computed
		}
		list.argv = append(list.argv, text)
		list.end = l.end
	}
	for _, list := range lists {
		for _, call := range shellscan.Of(list.argv) {
			commands = append(commands, command{argvOf(call), list.start, list.end})
		}
	}
	return commands
}

// punctuation removes the quotes of a command in any language, and separates the elements of a list.
var punctuation = strings.NewReplacer(`",`, " ", `',`, " ", `\"`, "", `"`, "", `'`, "", "\\\n", " ", "`", " ", "(", " ", "[", " ", "]", " ", "=", " ")

// looseCommands splits the lines that name a program of the rules into commands and words. It ignores quotes, because the text
// may be in any language.
func (f file) looseCommands(rules []argumentRule) (commands []command) {
	for _, line := range f.linesWithProgram(rules) {
		at := line[0]
		for text := range strings.FieldsFuncSeq(f.text[line[0]:line[1]], func(r rune) bool { return strings.ContainsRune(";|&<>", r) }) {
			at += strings.Index(f.text[at:], text)
			commands = append(commands, command{strings.Fields(punctuation.Replace(text)), at, at + len(text)})
			at += len(text)
		}
	}
	return commands
}
