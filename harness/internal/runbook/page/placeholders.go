package page

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

var (
	placeholder = lazyregexp.New(`<\pL(?:[\pL\d_ .:/'-]*[\pL\d_])?>|<\.\.\.>`)
	// redirections matches "<in 2>log" and "<in>out".
	redirections = lazyregexp.New(`^<([^>]* 2>[^\s'"]|[a-z][^> ]*>(\pL|/dev/))`)
	// commented matches a line up to the # that begins its comment.
	commented = lazyregexp.New(`^((?:[^'"\\]|\\.|'[^']*'|"(?:[^"\\]|\\.)*")*\s)?#`)
)

// values substitutes the values of --set into a runbook literally, as an operator would paste them.
type values struct {
	page    string // the runbook's file name
	written string // the original text of its blocks and annotations
	set     map[string]string
	used    map[string]bool
	texts   []spelling // the --set names that are not <NAME> placeholders, longest first

	missing []Excerpt         // the names of the placeholders without a value
	fillIns map[string]string // maps each name in missing to its numberedFillIn
}

// spelling is the form in which a --set name appears in the runbook.
type spelling struct {
	name    string
	pattern *regexp.Regexp
}

// assignment is the pattern for a line that sets a variable. Only the text after its capture group is replaced.
const assignment = `(?m)((?:^|[$#] |export )[ \t]*%s=)(?:"[^"\n]*"|'[^'\n]*'|\$\(.*\)|\S)*`

// newValues determines how each --set name appears in the blocks. It uses the first form that occurs: <NAME>, {{ NAME }},
// NAME=, $NAME, or the bare name.
func newValues(page string, set map[string]string, blocks []block) *values {
	v := &values{page: page, set: set, used: map[string]bool{}, fillIns: map[string]string{}}
	var all strings.Builder
	for _, b := range blocks {
		if !b.marks.whole.skip {
			fmt.Fprintln(&all, b.text, b.marks.whole.on)
			for _, m := range b.marks.ofLines {
				fmt.Fprintln(&all, m.on, m.run)
			}
		}
	}
	v.written = all.String()
	for _, name := range slices.Sorted(maps.Keys(set)) {
		if angled := "<" + name + ">"; placeholder.FindString(angled) == angled && strings.Contains(v.written, angled) {
			continue
		}
		for _, form := range []string{`<%s>`, `\{\{ *%s *\}\}`, assignment, `\$\{%[1]s\}|\$%[1]s\b`, `%s`} {
			pattern, err := regexp.Compile(fmt.Sprintf(form, regexp.QuoteMeta(name)))
			if err == nil && pattern.MatchString(v.written) {
				v.texts = append(v.texts, spelling{name, pattern})
				break
			}
		}
	}
	slices.SortStableFunc(v.texts, func(a, b spelling) int { return len(b.name) - len(a.name) })
	return v
}

// replaceIn substitutes the names that are not <NAME> placeholders. It must run before prompts are parsed, because it may
// rename the hosts in them.
func (v *values) replaceIn(b block) block {
	b.written = b.text
	b.text = v.replace(b.text, v.texts)
	for i, m := range b.marks.ofLines {
		b.marks.ofLines[i].run = v.replace(m.run, v.texts)
	}
	return b
}

// replace substitutes each of the forms in text. It never matches inside a substituted value, or part of a number.
func (v *values) replace(text string, forms []spelling) string {
	if len(forms) == 0 {
		return text
	}
	var replaced strings.Builder
	done := 0
	for _, at := range forms[0].pattern.FindAllStringSubmatchIndex(text, -1) {
		if len(at) > 2 {
			at[0] = at[3]
		}
		if !isInNumber(text, at[0]) && !isInNumber(text, at[1]) {
			replaced.WriteString(v.replace(text[done:at[0]], forms[1:]) + v.set[forms[0].name])
			done = at[1]
			v.used[forms[0].name] = true
		}
	}
	return replaced.String() + v.replace(text[done:], forms[1:])
}

// isInNumber reports whether an offset lies between two digits.
func isInNumber(text string, at int) bool {
	return at > 0 && at < len(text) && strings.Trim(text[at-1:at+1], "0123456789") == ""
}

// fill substitutes each <NAME> in a block's commands and annotations. A placeholder without a value becomes a numbered FillIn.
func (v *values) fill(lines []line) {
	whole := textOf(lines)
	for i := range lines {
		if l := &lines[i]; !l.mark.skip {
			l.mark.on = v.fillLine(l.mark.on, l.number, "")
			l.text = v.fillLine(l.text, l.number, whole)
		}
	}
}

func (v *values) fillLine(text string, number int, block string) string {
	if before, after, found := strings.Cut(text, "etcdctl ... "); found && !commented.MatchString(before) {
		text = before + "etcdctl <...> " + after // the dots stand for the flags of the connection
	}
	var filled strings.Builder
	done := 0
	for _, at := range placeholder.FindAllStringIndex(text, -1) {
		key := text[at[0]+1 : at[1]-1]
		value, given := v.set[key]
		switch {
		case given:
			filled.WriteString(text[done:at[0]] + value)
			done = at[1]
			v.used[key] = true
		case needsValue(text, at[0]) && !strings.Contains(block, "</"+key+">"):
			if _, seen := v.fillIns[key]; !seen {
				v.fillIns[key] = numberedFillIn(len(v.missing))
				v.missing = append(v.missing, Excerpt{Line: number, Text: key})
			}
			filled.WriteString(text[done:at[0]] + v.fillIns[key])
			done = at[1]
		}
	}
	return filled.String() + text[done:]
}

// numberedFillIn returns the word that replaces a placeholder without a value, so that a dry run can still parse the command.
func numberedFillIn(index int) string { return fmt.Sprintf("%s_%d_", FillIn, index+1) }

// asWritten turns each numbered FillIn in a word back into its original placeholder.
func (v *values) asWritten(word string) string {
	for key, fillIn := range v.fillIns {
		word = strings.ReplaceAll(word, fillIn, "<"+key+">")
	}
	return word
}

// needsValue reports whether the <text> at an offset of a line is a placeholder. It is not one in a comment, in a pair of
// redirections, as in <<EOF>file, or as the name of a group in a regular expression.
func needsValue(line string, at int) bool {
	before := line[:at]
	redirects := strings.HasSuffix(before, "<") || (strings.HasSuffix(before, " ") && redirections.MatchString(line[at:]))
	return !commented.MatchString(before) && !redirects && !strings.HasSuffix(before, "(?") && !strings.HasSuffix(before, "(?P")
}

// hostNames returns a function that resolves a word of the runbook to a host, taking --set into account. The function returns
// "" for other words.
func (v *values) hostNames(host func(string) string) func(word string) string {
	return func(word string) string {
		if value := v.set[word]; host(value) != "" {
			v.used[word] = true
			return value
		}
		if host(word) != "" {
			return word
		}
		return ""
	}
}
