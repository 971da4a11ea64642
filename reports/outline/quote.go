package outline

import (
	"strings"
	"unicode/utf8"

	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
)

// open and shut delimit a shell expansion within a string. They are private-use characters, so ordinary text never contains
// them.
const (
	open = "\ue000"
	shut = "\ue001"
)

var expansion = lazyregexp.New(open + "[^" + shut + "]*" + shut)

func inner(found string) string { return strings.TrimSuffix(strings.TrimPrefix(found, open), shut) }

// splitWords quotes each text as one word.
func splitWords(texts ...string) []string { return lists.Map(texts, word) }

// assigned matches the "--name=" prefix of an option, which needs no quotes.
var assigned = lazyregexp.New(`^--[a-z-]+=`)

var plain = lazyregexp.New(`^[A-Za-z0-9_./:=,@%+-]+$`)

// word quotes text as one shell word.
func word(text string) string {
	switch {
	case expansion.MatchString(text):
		option := assigned.FindString(text)
		return option + double(text[len(option):])
	case plain.MatchString(text):
		return text
	}
	return words.SingleQuote(text)
}

// script quotes a script as one shell word. It returns the shorter of two forms: all in double quotes, or in single quotes with
// only the expansions double-quoted.
func script(text string) string {
	var inSingle strings.Builder
	for _, part := range parts(text) {
		if expansion.MatchString(part) {
			inSingle.WriteString(double(part))
		} else {
			inSingle.WriteString(words.SingleQuote(part))
		}
	}
	if inDouble := double(text); len(inDouble) < len(inSingle.String()) {
		return inDouble
	}
	return inSingle.String()
}

// parts cuts a text before and behind each expansion.
func parts(text string) []string {
	var all []string
	at := 0
	for _, found := range expansion.FindAllStringIndex(text, -1) {
		if found[0] > at {
			all = append(all, text[at:found[0]])
		}
		all = append(all, text[found[0]:found[1]])
		at = found[1]
	}
	if at < len(text) {
		all = append(all, text[at:])
	}
	return all
}

var special = strings.NewReplacer(`\`, `\\`, `"`, `\"`, "$", `\$`, "`", "\\`")

// double is a text in double quotes, in which expansions take place.
func double(text string) string {
	var out strings.Builder
	out.WriteString(`"`)
	all := parts(text)
	for i, part := range all {
		if !expansion.MatchString(part) {
			out.WriteString(special.Replace(part))
			continue
		}
		variable := inner(part)
		if name, isName := strings.CutPrefix(variable, "$"); isName && i+1 < len(all) && continuesName(all[i+1]) && !strings.HasPrefix(name, "(") {
			variable = "${" + name + "}"
		}
		out.WriteString(variable)
	}
	return out.String() + `"`
}

// continuesName reports whether a shell would read the next letter as part of a variable's name.
func continuesName(text string) bool {
	c := text[0]
	return c == '_' || (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z')
}

// width is the column at which comments and commands are wrapped.
const width = 100

// line joins before, words and after into a command. Long commands are wrapped before an option.
func line(before string, words []string, after string) string {
	var out strings.Builder
	out.WriteString(before)
	column := utf8.RuneCountInString(before)
	for i := 0; i < len(words); {
		n := i + 1
		for n < len(words) && (words[n] == "--" || !strings.HasPrefix(words[n], "-")) {
			n++
		}
		group := strings.Join(words[i:n], " ")
		switch long := utf8.RuneCountInString(group); {
		case i == 0:
			column += long
		case column+1+long+len(after) > width-4 && !strings.Contains(group, "\n"):
			out.WriteString(" \\\n    ")
			column = 4 + long
		default:
			out.WriteString(" ")
			column += 1 + long
		}
		out.WriteString(group)
		i = n
	}
	return out.String() + after + "\n"
}

// indented indents a command by four columns, except inside quotes, where whitespace is significant.
func indented(text string) string {
	var out strings.Builder
	out.WriteString("    ")
	quote := byte(0)
	for i := 0; i < len(text); i++ {
		c := text[i]
		out.WriteByte(c)
		switch {
		case c == '\\' && quote != '\'' && i+1 < len(text) && text[i+1] != '\n':
			i++
			out.WriteByte(text[i])
		case quote == 0 && (c == '\'' || c == '"'):
			quote = c
		case c == quote:
			quote = 0
		case c == '\n' && quote == 0 && i+1 < len(text):
			out.WriteString("    ")
		}
	}
	return out.String()
}

// comment formats text as a wrapped shell comment. List items get a hanging indent.
func comment(text string) string {
	margin := "#"
	if strings.HasPrefix(text, "- ") {
		margin = "#  "
	}
	out, column := "#", 1
	for w := range strings.FieldsSeq(text) {
		if long := utf8.RuneCountInString(w); column+1+long > width && column > 1 {
			out += "\n" + margin
			column = len(margin) + 1 + long
		} else {
			column += 1 + long
		}
		out += " " + w
	}
	return out + "\n"
}
