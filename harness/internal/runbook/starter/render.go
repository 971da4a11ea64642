package starter

import (
	"io/fs"
	"strings"
	"text/template"

	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

// factsLine is the line of a template that the declarations replace.
const factsLine = "\n@FACTS@\n"

// lineWidth is the length above which warnings and arrays are wrapped.
const lineWidth = 130

// render returns the script. The variable declarations are inserted last, so that their values cannot be mistaken for template
// text.
func (s *site) render(templates fs.FS) (string, error) {
	t, err := template.New("").Funcs(template.FuncMap{"quote": quote, "wrap": wrap}).ParseFS(templates, "starter/*.tmpl")
	if err != nil {
		return "", err
	}
	var text strings.Builder
	if err := t.ExecuteTemplate(&text, s.file+".tmpl", s); err != nil {
		return "", err
	}

	head, body, _ := strings.Cut(text.String(), factsLine)
	lines := append([]string{head}, s.declareCluster()...)
	var arrays []string
	for _, f := range s.facts() {
		use := lazyregexp.New(`\$\{` + f.name + `\[\$\w+\]\}`)
		if !use.MatchString(body) {
			continue
		}
		assignment, isPlain := s.declare(f)
		lines = append(lines, assignment)
		if isPlain {
			body = use.ReplaceAllString(body, "$$"+f.name)
		} else {
			arrays = append(arrays, f.name)
		}
	}
	if s.Joins {
		lines = append(lines, array("host_facts", arrays)+" # a new host inherits these")
	}
	return strings.Join(append(lines, body), "\n"), nil
}

var plainWord = lazyregexp.New(`^[\w@./:-]+$`)

// quote quotes a value for bash if necessary. Unlike words.Quote, it is also safe for unprintable characters.
func quote(value string) string {
	if plainWord.MatchString(value) {
		return value
	}
	return alwaysQuote(value)
}

// alwaysQuote quotes even a plain word. It is used in assignments, where ShellCheck would mistake a bare word such as admin for
// a forgotten command substitution.
func alwaysQuote(value string) string {
	return "'" + strings.ReplaceAll(value, "'", `'\''`) + "'"
}

func array(name string, items []string) string {
	if line := name + "=(" + strings.Join(items, " ") + ")"; len(line) <= lineWidth {
		return line
	}
	return name + "=(\n    " + strings.Join(items, "\n    ") + "\n)"
}

// wrap breaks a text into lines. All but the first are indented, so that none can end a here-document.
func wrap(text string) string {
	lines := []string{""}
	for word := range strings.FieldsSeq(text) {
		if len(lines[len(lines)-1])+len(word) >= lineWidth {
			lines = append(lines, " ")
		}
		lines[len(lines)-1] += " " + word
	}
	return strings.TrimSpace(strings.Join(lines, "\n"))
}
