package calls

import (
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

var jinjaStatement = lazyregexp.New(`(?s)\{%[-+]?\s*(\w+).*?%\}`)

// withoutStatements removes the Jinja statements around whole commands, so that the commands of every branch are read. Statements
// among a command's arguments stay.
func withoutStatements(text string) string {
	var result strings.Builder
	var open []bool // for each unfinished if or for: whether it was removed
	copied := 0
	for _, at := range jinjaStatement.FindAllStringSubmatchIndex(text, -1) {
		result.WriteString(text[copied:at[0]])
		copied = at[1]
		keyword := text[at[2]:at[3]]
		atCommand := expectsCommand(result.String())
		inRemoved := len(open) > 0 && open[len(open)-1]

		remove := atCommand && (len(open) == 0 || inRemoved)
		switch keyword {
		case "if", "for":
			open = append(open, remove)
		case "elif", "else":
			remove = inRemoved
			if remove && !atCommand {
				result.WriteString(" ; ")
			}
		case "endif", "endfor":
			remove = inRemoved
			open = open[:max(0, len(open)-1)]
		}
		if !remove {
			result.WriteString(text[at[0]:at[1]])
		}
	}
	return result.String() + text[copied:]
}

// expectsCommand reports whether a command can begin after the start of a script.
func expectsCommand(start string) bool {
	start = strings.TrimRight(start, " \t")
	endsWith := func(end string) bool { return strings.HasSuffix(start, end) }
	return start == "" || (slices.ContainsFunc([]string{"\n", ";", "&&", "|"}, endsWith) && !endsWith("\\\n"))
}
