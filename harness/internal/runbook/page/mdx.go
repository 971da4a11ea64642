package page

import (
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

var (
	fenceLine    = lazyregexp.New("^([ \t]*)((?:[-*+]|\\d+[.)]) +)?(```+|~~~+)[^`]*$")
	componentTag = lazyregexp.New(`^</?[A-Za-z].*>\s*$`)
	mdxComments  = strings.NewReplacer("{/*", "<!--", "*/}", "-->")
)

// fromMDX converts MDX to Markdown with the same line numbers. In MDX, a component such as <Tabs> may contain code blocks,
// indentation does not start a code block, and comments are written as {/* … */}.
func fromMDX(page string) string {
	var markdown strings.Builder
	var fence, indent string // the fence and indentation of the current code block
	for line := range strings.Lines(page) {
		text := strings.TrimLeft(line, " \t")
		switch opening := fenceLine.FindStringSubmatch(line); {
		case fence != "" && strings.HasPrefix(text, fence) && strings.Trim(text, "`~ \t\n") == "":
			fence = ""
		case fence != "":
			text = strings.TrimPrefix(line, indent)
		case opening != nil:
			fence = opening[3]
			indent = opening[1] + strings.Repeat(" ", len(opening[2]))
			text = line[len(indent):]
		case componentTag.MatchString(text) && !codeInHTML.MatchString(text):
			text = "\n"
		default:
			text = mdxComments.Replace(text)
		}
		markdown.WriteString(text)
	}
	return markdown.String()
}
