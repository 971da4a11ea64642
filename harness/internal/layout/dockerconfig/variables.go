package dockerconfig

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// variables is a list of NAME=VALUE. Later entries override earlier ones.
type variables []string

func (all variables) lookup(name string) (string, bool) {
	for _, v := range slices.Backward(all) {
		if value, ok := strings.CutPrefix(v, name+"="); ok {
			return value, true
		}
	}
	return "", false
}

func (all variables) get(name string) string {
	value, _ := all.lookup(name)
	return value
}

// Variables that refer to each other can grow exponentially, so expansion has limits.
const (
	maxValue    = 1 << 20  // bytes of one expanded value
	maxExpanded = 16 << 20 // bytes of all expanded values of a project
)

// expansion tracks the total size and the unset variables of all interpolations in a project.
type expansion struct {
	size  int
	unset map[string]bool // the variables that were used without a value or a default
}

// valueOf returns the value of a variable that has no default.
func (e *expansion) valueOf(name string, all variables) string {
	value, isSet := all.lookup(name)
	if !isSet {
		e.unset[name] = true
	}
	return value
}

// interpolate replaces $NAME, ${NAME} and forms such as ${NAME:-default} (the Compose Specification, "Interpolation").
func (e *expansion) interpolate(text string, all variables) (string, error) {
	var out strings.Builder
	for {
		before, rest, found := strings.Cut(text, "$")
		out.WriteString(before)
		switch name, after := cutName(rest); {
		case out.Len() > maxValue:
			return "", fmt.Errorf("the value expands to more than %d MiB", maxValue>>20)
		case e.size > maxExpanded:
			return "", fmt.Errorf("the project's values expand to more than %d MiB", maxExpanded>>20)
		case !found:
			e.size += out.Len()
			return out.String(), nil
		case name != "":
			out.WriteString(e.valueOf(name, all))
			text = after
		case strings.HasPrefix(rest, "{"):
			end := closingBrace(rest)
			if end < 0 {
				return "", errors.New("${ is not closed")
			}
			value, err := e.braced(rest[1:end], all)
			if err != nil {
				return "", err
			}
			out.WriteString(value)
			text = rest[end+1:]
		default:
			out.WriteByte('$')
			text = strings.TrimPrefix(rest, "$")
		}
	}
}

// braced returns the value of the text between ${ and }.
func (e *expansion) braced(text string, all variables) (string, error) {
	name, rest := cutName(text)
	value, isSet := all.lookup(name)
	rest, needsValue := strings.CutPrefix(rest, ":")
	isSet = isSet && (value != "" || !needsValue)
	switch {
	case name == "" || (rest != "" && strings.IndexAny(rest, "-+?") != 0):
		return "", fmt.Errorf("${%s} is not valid in a Compose file", text)
	case strings.HasPrefix(rest, "-") && !isSet, strings.HasPrefix(rest, "+") && isSet:
		return e.interpolate(rest[1:], all)
	case rest == "":
		return e.valueOf(name, all), nil
	case strings.HasPrefix(rest, "?") && !isSet:
		return "", fmt.Errorf("the variable %s is required, and neither .env nor the caller of Compose sets it", name)
	}
	return value, nil
}

func cutName(text string) (name, rest string) {
	rest = strings.TrimLeftFunc(text, func(r rune) bool { return r == '_' || unicode.IsLetter(r) || unicode.IsDigit(r) })
	return text[:len(text)-len(rest)], rest
}

// closingBrace returns the index of the brace that closes the first one, or -1.
func closingBrace(text string) int {
	depth := 0
	for i, r := range text {
		switch r {
		case '{':
			depth++
		case '}':
			depth--
			if depth == 0 {
				return i
			}
		}
	}
	return -1
}

// assignment matches a variable of an environment file. Its groups are the name, and the value in single quotes, in double
// quotes or without any. A quoted value may have several lines.
var assignment = lazyregexp.New(`(?m)^[ \t]*(?:export[ \t]+)?([^\s#=:]+)[ \t]*[=:](?:[ \t]*'((?:\\'|[^'])*)'|[ \t]*"((?s:\\.|[^"\\])*)"|(.*))`)

// readEnvFile reads .env or an env_file of Compose (the Compose Specification, "Env_file format").
func (p *project) readEnvFile(file string, outer variables) (read variables, err error) {
	text, err := p.ReadFile(file)
	if err != nil {
		return nil, err
	}
	for _, groups := range assignment.FindAllStringSubmatch(text, -1) {
		unquoted, _, _ := strings.Cut(groups[4], " #")
		value := strings.ReplaceAll(groups[3], `\"`, `"`) + strings.TrimSpace(unquoted)
		if strings.Contains(value, "$") {
			value, err = p.expansion.interpolate(value, slices.Concat(read, outer))
		}
		if err != nil {
			before, _, _ := strings.Cut(text, groups[0])
			return nil, &Error{File: file, Line: strings.Count(before, "\n") + 1, Err: err}
		}
		read = append(read, groups[1]+"="+groups[2]+value)
	}
	return read, nil
}
