package password

import (
	"sort"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

// programToken matches a comment, a string or a bracket of Python, Perl or Ruby.
var programToken = lazyregexp.New(`#.*|"""(?s:.*?)"""|'''(?s:.*?)'''|"(?:\\.|[^"\\\n])*"|'(?:\\.|[^'\\\n])*'|[(\[{}\])]`)

// literal is a string or a comment of a program, with its quotes.
type literal struct {
	span
	bracket int // the offset of the innermost bracket around the literal, or 0
}

func literalsOf(program string) (literals []literal) {
	brackets := []int{0}
	for _, match := range programToken.FindAllStringIndex(program, -1) {
		switch program[match[0]] {
		case '(', '[', '{':
			brackets = append(brackets, match[0])
		case ')', ']', '}':
			brackets = brackets[:max(1, len(brackets)-1)]
		default:
			literals = append(literals, literal{span{match[0], match[1], whole}, brackets[len(brackets)-1]})
		}
	}
	return literals
}

// isCode reports whether a span of a program begins outside of its strings and comments.
func (f file) isCode(s span) bool {
	next := sort.Search(len(f.literals), func(i int) bool { return f.literals[i].end > s.start })
	return f.language == program && (next == len(f.literals) || f.literals[next].start >= s.start)
}

var (
	// loginCode matches code that names a secret, or a function that takes one.
	loginCode = lazyregexp.New(secretWord + `|(?i:login|auth|connect|ftp|bind|crypt|sendline|gpg)[\w.]*(\(| *=|["'],)`)
	// lookup matches the text before a string that is the name of a setting, or its description.
	lookup = lazyregexp.New(`(\w\[|ENV\{|\b(get|getenv|getpass)\(|\bhelp=)$`)
)

// loginStrings returns the string literals that follow loginCode on the same line, or whose enclosing bracket does. This finds
// passwords in positional arguments, which have no name to recognise them by.
func (f file) loginStrings() (spans []span) {
	logins := loginCode.FindAllStringIndex(f.text, -1)
	followsLogin := func(at int) bool {
		next := sort.Search(len(logins), func(i int) bool { return logins[i][1] > at })
		return next > 0 && logins[next-1][0] >= at-len(f.before(span{start: at}))
	}
	for _, l := range f.literals {
		isKey := strings.HasPrefix(f.text[l.end:], ":")
		if f.text[l.start] == '#' || isKey || lookup.MatchString(f.text[max(0, l.start-len(" getpass(")):l.start]) {
			continue
		}
		if followsLogin(l.start) || followsLogin(l.bracket+1) {
			spans = append(spans, span{l.start + 1, l.end - 1, whole})
		}
	}
	return spans
}

var (
	// expression matches the beginning of a call, of an index, of a filter of jq, or of a field with a secret.
	expression = lazyregexp.New(`^([\w.]+[(\[]|\.[a-z]|[a-z_]+\.\w*` + secretWord + `)`)
	// inCall matches the text before a named argument of a function.
	inCall = lazyregexp.New(`\w\(([^)]*, *)?\w+ *= *$`)
)

// mayBeEmbeddedCode reports whether a span of a shell script looks like code in another language, such as Python in a
// here-document. The shell's syntax tree does not show that code.
func (f file) mayBeEmbeddedCode(s span) bool {
	before := f.before(s)
	isAssigned := strings.HasSuffix(before, "= ") || strings.HasSuffix(before, ": ")
	return inCall.MatchString(before) || (isAssigned && expression.MatchString(f.value(s)))
}
