package layout

import (
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// assignment is one KEY=VALUE of a unit. Outside [Service] the key begins with its section, as in "[Unit]Wants".
type assignment struct {
	key, value    string
	place, onHost string // its file and line in the cluster's directory, and on the host
}

// program returns the first word of a command. It keeps the "-" of a command that may fail.
func (a assignment) program() string { return strings.Trim(strings.Fields(a.value)[0], `"'@:+!`) }

// assignments parses a unit file (systemd.syntax(7)). It does not use go-systemd, whose parser reports no line numbers.
func (c *Cluster) assignments(f File) (all []assignment) {
	section := ""
	joined := ""
	first := 0
	for i, line := range strings.Split(f.text()+"\n", "\n") {
		if trimmed := strings.TrimSpace(line); strings.HasPrefix(trimmed, "#") || strings.HasPrefix(trimmed, ";") {
			continue // comments may also appear between continuation lines
		}
		if joined == "" {
			first = i + 1
		}
		if backslashes := len(line) - len(strings.TrimRight(line, `\`)); backslashes%2 == 1 {
			joined += line[:len(line)-1] + " "
			continue
		}
		line = strings.TrimSpace(joined + line)
		joined = ""
		if strings.HasPrefix(line, "[") {
			section = line
		} else if key, value, ok := strings.Cut(line, "="); ok && section != "" {
			key = strings.TrimPrefix(section, "[Service]") + strings.TrimSpace(key)
			all = append(all, assignment{key, strings.TrimSpace(value), c.place(f, first), fmt.Sprint(f.Path, ":", first)})
		}
	}
	return all
}

// split splits a value into words, and removes their quotes. If escapes is true, it also decodes C-style escapes.
func split(value string, escapes bool) (words []string, err error) {
	var word []byte
	quote := byte(0)
	begun := false
	for rest := value + " "; rest != ""; {
		c := rest[0]
		switch rest = rest[1:]; {
		case c == '\\' && rest != "":
			if r, _, tail, err := strconv.UnquoteChar(`\`+rest, '"'); err == nil && escapes {
				word = append(word, string(r)...)
				rest = tail
			} else {
				word = append(word, rest[0])
				rest = rest[1:]
			}
		case quote == 0 && strings.IndexByte(" \t\n\r", c) >= 0:
			if begun {
				words = append(words, string(word))
			}
			word = nil
			begun = false
			continue
		case quote == 0 && (c == '"' || c == '\''):
			quote = c
		case quote != 0 && c == quote:
			quote = 0
		default:
			word = append(word, c)
		}
		begun = true
	}
	if quote != 0 {
		return nil, fmt.Errorf("the quote %c is not closed", quote)
	}
	return words, nil
}

var (
	wholeVariable = lazyregexp.New(`^\$[^{$]`)
	innerVariable = lazyregexp.New(`\$\$|\$\{[^}:]*\}`)
)

// commandLine returns the arguments of an ExecStart= (systemd.service(5), "Command Lines").
func commandLine(value string, env map[string]string) ([]string, error) {
	words, err := split(value, true)
	if err != nil {
		return nil, err
	}
	if len(words) == 0 {
		return nil, errors.New("ExecStart= has no command")
	}
	args := []string{strings.TrimLeft(words[0], "-+!")}
	for _, word := range words[1:] {
		switch {
		case wholeVariable.MatchString(word):
			more, err := split(env[word[1:]], false)
			if err != nil {
				return nil, fmt.Errorf("%s: %w", word, err)
			}
			args = append(args, more...)
		default:
			args = append(args, innerVariable.ReplaceAllStringFunc(word, func(v string) string {
				if v == "$$" {
					return "$"
				}
				return env[v[2:len(v)-1]]
			}))
		}
	}
	return args, nil
}

var (
	// envLine matches a comment, a line without a value, or a name with quoted parts and the unquoted rest.
	envLine      = lazyregexp.New(`(?s)\s*(?:[#;][^\n]*|([^=\n]+)=((?:[ \t]*(?:'[^']*'?|"(?:\\.|[^"\\])*"?))*)[ \t]*((?:\\.|[^\n\\])*)|[^\n]+)`)
	envQuoted    = lazyregexp.New(`(?s)'([^']*)'?|"((?:\\.|[^"\\])*)"?`)
	quotedEscape = lazyregexp.New("\\\\(?:\n|([\"\\\\`$]))")
	plainEscape  = lazyregexp.New(`\\(?:\n|(.))`)
	variableName = lazyregexp.New(`^[A-Za-z_]\w*$`)
)

// readVariables adds the variables of an environment file (systemd.exec(5), "EnvironmentFile=").
func (n *node) readVariables(f File, env map[string]string) {
	text := strings.ReplaceAll(string(f.Content), "\r\n", "\n") // systemd does not skip a byte order mark here
	for _, at := range envLine.FindAllStringSubmatchIndex(text, -1) {
		if at[2] < 0 {
			continue
		}
		name := strings.TrimSpace(text[at[2]:at[3]])
		var value strings.Builder
		for _, part := range envQuoted.FindAllStringSubmatch(text[at[4]:at[5]], -1) {
			value.WriteString(part[1] + quotedEscape.ReplaceAllString(part[2], "$1"))
		}
		if variableName.MatchString(name) {
			env[name] = value.String() + plainEscape.ReplaceAllString(strings.TrimRight(text[at[6]:at[7]], " \t\r"), "$1")
		} else {
			n.notes = append(n.notes, fmt.Sprintf("%s: systemd ignores this line, because %q is not a valid variable name", n.cluster.place(f, 1+strings.Count(text[:at[2]], "\n")), name))
		}
	}
}
