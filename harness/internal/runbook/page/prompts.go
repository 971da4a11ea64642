package page

import (
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

var (
	// userPrompt matches "$ ", "root@m1:~# ", "[root@m1 ~]# ", "m1# " and "m1:~ # ".
	userPrompt = lazyregexp.New(`^[ \t]*(?:\$|(?:[\w.-]+@([\w.-]+)(?::\S*)? ?|\[[\w.-]+@([\w.-]*)[^\]]*\] ?|(\w[\w.-]*)(?::[~/]\S* ?)?)[$#]) +`)
	rootPrompt = lazyregexp.New(`^[ \t]*# +`)
	anyPrompt  = lazyregexp.New(userPrompt.String() + "|" + rootPrompt.String())
)

// prompt describes the shell prompt shown before a command.
type prompt struct {
	host string
	root bool
	home bool // it shows the directory ~
	user bool // it shows a user other than root
}

// promptOf returns the pattern of a block's prompts, or nil if it has none. Without the prompt=# annotation, "# " is a prompt
// only in a console block that has no other prompts. Elsewhere it begins a comment.
func promptOf(b block, lines []string) *lazyregexp.Regexp {
	switch first := slices.IndexFunc(lines, isCommand); {
	case b.marks.whole.hashPrompt:
		return anyPrompt
	case !b.isConsole() && (first < 0 || !userPrompt.MatchString(lines[first])):
		return nil
	case slices.ContainsFunc(lines, userPrompt.MatchString):
		return userPrompt
	case b.marks.line() != 0 && !slices.ContainsFunc(lines, rootPrompt.MatchString):
		return nil
	}
	return rootPrompt
}

// cutPrompts returns the lines of a block without prompts and output, and the first line of output.
func cutPrompts(b block) (lines []line, output Excerpt) {
	written := slices.Collect(strings.Lines(b.text))
	pattern := promptOf(b, written)
	if pattern == nil {
		return cutOutput(b)
	}
	command := "" // the lines of a command that has not ended yet
	for i, text := range written {
		l := line{number: b.line + i, text: "\n"}
		switch {
		case command != "" && text == ">\n":
		case command != "":
			l.text = strings.TrimPrefix(text, "> ")
		case pattern.MatchString(text):
			match := pattern.FindStringSubmatch(text)
			l.text = text[len(match[0]):]
			l.prompt = prompt{host: strings.Join(match[1:], ""), root: strings.HasSuffix(strings.TrimSpace(match[0]), "#")}
			l.prompt.home = strings.HasSuffix(strings.TrimRight(match[0], "]$# "), "~")
			l.prompt.user = strings.Contains(match[0], "@") && !strings.Contains(match[0], "root@")
		case output.Line == 0 && strings.TrimSpace(text) != "":
			output = Excerpt{Line: l.number, Text: text, Reason: "lines without a prompt are treated as output"}
		}
		command += l.text
		if !continues(command) {
			command = ""
		}
		lines = append(lines, l)
	}
	return lines, output
}

// continues reports whether a shell would ask for another line.
func continues(command string) bool {
	// A placeholder would parse as a redirection without its file.
	return shellscan.Incomplete(placeholder.ReplaceAllString(command, "x"))
}
