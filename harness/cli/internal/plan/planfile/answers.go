package planfile

import (
	"regexp"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// A question is a line of the outage page that the user completes. Pages keep its label, so it must stay in this list.
type question struct{ label, placeholder string }

var questions = []question{
	{"- A copy of the key is kept at:", "**FILL IN, with who has access**"},
	{"- The backups are at:", "**FILL IN**"},
	{"- The key for encrypted backups, and copies of etcd's certificates and settings, are at:", "**FILL IN, with who has access**"},
}

func (q question) line() string { return q.label + " " + q.placeholder }

// answers has the text that stands in the place of each question's line.
type answers map[question]string

// cutAnswers returns a page as it was before the user answered its questions. An answer may continue on indented lines.
func cutAnswers(page string) (blank string, given answers) {
	given = answers{}
	for _, q := range questions {
		answer := lazyregexp.New(`(?m)^` + regexp.QuoteMeta(q.label) + `.*(\n+[ \t]+\S.*)*`).FindString(page)
		if answer != "" && answer != q.line() {
			given[q] = answer
			page = strings.Replace(page, answer, q.line(), 1)
		}
	}
	return page, given
}

// fillIn puts the answers into a blank page, and reports whether it has a place for each.
func (given answers) fillIn(page string) (filled string, isComplete bool) {
	isComplete = true
	for q, answer := range given {
		isComplete = isComplete && strings.Contains(page, q.line())
		page = strings.Replace(page, q.line(), answer, 1)
	}
	return page, isComplete
}
