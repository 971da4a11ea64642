package password

import (
	"fmt"
	"slices"
	"sort"
	"strings"
	"sync"

	"mvdan.cc/sh/v3/syntax"

	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/userdir/memo"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// language says how a file is read.
type language int

const (
	data     language = iota // settings, a unit, a crontab or a manifest
	shell                    // a script of sh or bash
	program                  // any other script, such as one in Python
	fragment                 // a command or its output, in any language
)

// file is a text file that is searched for secrets.
type file struct {
	path, text string
	language   language
	literals   []literal       // programs only: their strings and comments
	variables  map[string]kind // those that other texts use as a password
	meanings   meanings
	cache      *memo.Cache // may be nil

	// These are computed at their first use.
	shape   func() string // the result of shapeOf
	matches func() candidates
}

var (
	shellPath   = lazyregexp.New(`\.(ba)?sh$`)
	programPath = lazyregexp.New(`\.(py|pl|rb)$`)
)

func newFile(path, text string) file {
	switch {
	case shellscan.IsShell(shellscan.Interpreter(text)), shellPath.MatchString(path):
		return newFileIn(shell, path, text)
	case strings.HasPrefix(text, "#!"), programPath.MatchString(path):
		return newFileIn(program, path, text)
	}
	return newFileIn(data, path, text)
}

func newFileIn(l language, path, text string) file {
	f := file{path: path, text: text, language: l, meanings: meanings{}}
	if l == program {
		f.literals = literalsOf(text)
	}
	f.shape = sync.OnceValue(func() string { return shapeOf(text) })
	f.matches = sync.OnceValue(f.findCandidates)
	return f
}

// analyzed returns the result of an analysis. name must have each of its inputs besides the file's path, language and text. Callers
// share the result.
func analyzed[T any](f file, name any, analyze func() T) T {
	if f.cache == nil {
		return analyze()
	}
	result, _ := memo.Get(f.cache, f.text, [...]any{name, f.path, f.language}, func() (T, error) { return analyze(), nil })
	return result
}

func (f file) candidates() candidates { return analyzed(f, "candidates", f.matches) }

// isBare reports whether the file is neither a script nor has a structure, like a file with only a password.
func (f file) isBare() bool { return f.language == data && !structured.MatchString(f.text) }

func (f file) value(s span) string { return f.text[s.start:s.end] }

// maxBefore bounds the bytes of context for each span, so that a long line takes linear time.
const maxBefore = 1024

// before returns the text from the beginning of a span's line to the span, or the last maxBefore bytes of it.
func (f file) before(s span) string {
	text := f.text[max(0, s.start-maxBefore):s.start]
	return text[strings.LastIndexByte(text, '\n')+1:]
}

var (
	// publicValue matches the values that only look like secrets: switches, counters, files, mail addresses and public keys.
	publicValue = lazyregexp.New(`^((?i:true|false|yes|no|null|none)|\d\d?|(/[a-z._-]+|~|\.\.?|\$\w+|\$\{\w+\}|%\w)/[\w./%@${}-]*|` +
		`\S+\.(pem|key|crt)|[a-z][a-z.+-]+@[a-z-]{3,}(\.[a-z]{2,})+|age1[a-z\d]{58})$`)
	// placeholder matches a part of a value that is filled in later: by a shell, systemd, a template or a format.
	placeholder = lazyregexp.New("\\$\\(.*|`.*|\\$\\{[^}]*\\}?|\\$\\w+|\\{\\{.*\\}\\}|\\{[\\w.]*\\}|%[a-zA-Z]\\b|%\\(\\w+(\\)s)?|\\\\[nr]")
	substituted = lazyregexp.New("\\$[({]|^\\\\?`")
	letter      = lazyregexp.New(`[\pL\d]`)

	// notAValue matches what follows a name in a pattern of grep or sed, and the next flag.
	notAValue = lazyregexp.New(`^(\s|\.\*|\\[(K]|\[\^|//|/ *\{|--[a-z]|-[a-zA-Z]$)`)
	// otherColon matches the text before the group of a container's USER:GROUP, or before the path of a copy's HOST:PATH.
	otherColon = lazyregexp.New(`\b((docker|podman|nerdctl) +(run|exec)( +-\S+( +[^\s-]\S*)?)*|(rsync|rclone)\b[^|;&]*) +(-u +|--user[ =])["']?[\w.@-]+:$`)
)

// isLiteral reports whether a span contains literal text that could be a secret, rather than only placeholders or a public
// value.
func (f file) isLiteral(s span) bool {
	value := f.value(s)
	if !f.isVerbatim(s) {
		value = placeholder.ReplaceAllString(value, "")
	}
	return s.kind == whole && letter.MatchString(value) && !publicValue.MatchString(f.value(s))
}

// isVerbatim reports whether nothing expands a span: it is in a shell's single quotes, or is a password in Patroni's settings.
func (f file) isVerbatim(s span) bool {
	before := f.before(s)
	key := strings.TrimRight(before, `"': `) // "" if it is on an earlier line
	if (key == "" || strings.HasSuffix(key, "password")) && f.isPatronis() {
		return true
	}
	return strings.HasSuffix(before, "='") && strings.Count(before, `"`)%2 == 0
}

// isPatronis reports whether the file has Patroni's settings, by its name or by a key at its top level.
func (f file) isPatronis() bool {
	hasKey := func(key string) bool { return strings.HasPrefix(f.text, key) || strings.Contains(f.text, "\n"+key) }
	return f.language == data &&
		(strings.HasSuffix(f.path, "patroni.dynamic.json") || slices.ContainsFunc([]string{"etcd3:", "restapi:", "postgresql:", "bootstrap:"}, hasKey))
}

// mayReplace reports whether the file still works if a span is replaced.
func (f file) mayReplace(s span) bool {
	return f.isValue(s) && (f.language != shell || f.shape() == shapeOf(f.text[:s.start]+Redacted+f.text[s.end:]))
}

// isValue reports whether a span has a secret itself, and not the code, the pattern or the name by which to get one.
func (f file) isValue(s span) bool {
	value := f.value(s)
	before := f.before(s)
	switch {
	case !f.isLiteral(s), notAValue.MatchString(value), otherColon.MatchString(before):
		return false
	case substituted.MatchString(value) && !f.isVerbatim(s):
		return false
	case f.language == shell:
		return !f.mayBeEmbeddedCode(s) && !f.namesSecretObject(s)
	case f.language == program:
		return !f.isCode(s) && !strings.ContainsAny(value, `"'`)
	}
	return true
}

var (
	assignedName = lazyregexp.New(`(\w+)(?:=|:-)["']?$`)
	// fetchedSecret matches a variable with the name of a secret in Kubernetes or in a cloud's store.
	fetchedSecret = lazyregexp.New(`(?:\bget +secrets?[ /]|--secret-(?:id|name)[ =])"?\$\{?(\w+)`)
)

// namesSecretObject reports whether a span is the value of a variable by which a script fetches a secret.
func (f file) namesSecretObject(s span) bool {
	assigned := assignedName.FindStringSubmatch(f.before(s))
	return assigned != nil && slices.ContainsFunc(fetchedSecret.FindAllStringSubmatch(f.text, -1), func(use []string) bool {
		return use[1] == assigned[1]
	})
}

// shapeOf returns the syntax tree of a shell script without its literal text, or "" if the script does not parse.
func shapeOf(script string) string {
	tree, err := shellscan.Parse("", script)
	if err != nil {
		return ""
	}
	var shape strings.Builder
	for node := range syntax.Preorder(tree) {
		switch node.(type) {
		case *syntax.Lit, *syntax.SglQuoted, *syntax.DblQuoted:
		default:
			fmt.Fprintf(&shape, "%T ", node)
		}
	}
	return shape.String()
}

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
