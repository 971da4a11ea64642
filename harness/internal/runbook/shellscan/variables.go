package shellscan

import (
	"io"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"mvdan.cc/sh/v3/expand"
	"mvdan.cc/sh/v3/syntax"
)

// Unknown is a placeholder for text that is known only at run time. The shell parser treats it as an ordinary character.
const Unknown = "\x01"

const (
	maxValues     = 32       // possible values per variable
	maxFields     = 256      // fields per array or expanded word, such as {1..1000}
	maxValueBytes = 64 << 10 // bytes per value
)

// with adds value to values, unless it is already present or maxValues is reached.
func with(values [][]string, value []string) [][]string {
	if len(values) == maxValues || slices.ContainsFunc(values, func(v []string) bool { return slices.Equal(v, value) }) {
		return values
	}
	return append(slices.Clip(values), value)
}

// subshell reads commands whose assignments are lost afterwards.
func (s *Shell) subshell(read func()) {
	locals := s.locals
	s.locals = nil
	s.variables.undoAfter(read)
	s.locals = locals
}

// maybe analyzes commands that may or may not run. Afterwards, each variable's possible values include both the old and the new
// ones.
func (s *Shell) maybe(read func()) { s.variables.mergeAfter(read) }

// choice is an environment that picks one possible value for each variable: the n-th, or the last if there are fewer.
type choice struct {
	shell *Shell
	n     int
	more  bool // a variable that was read has further values
	blank bool // a variable that was read is empty, and has other values
}

// choices calls read repeatedly, until every possible value of every variable that read uses has been tried.
func (s *Shell) choices(read func(*choice)) {
	for n, more := 0, true; more; n++ {
		c := &choice{shell: s, n: n}
		read(c)
		more = c.more
	}
}

func (c *choice) value(name string) []string {
	values := c.shell.variables.of(name)
	c.more = c.more || c.n < len(values)-1
	value := values[min(c.n, len(values)-1)]
	c.blank = c.blank || (len(values) > 1 && strings.Join(value, "") == "")
	if value != nil {
		return value
	}
	if name == "PWD" {
		return []string{Unknown}
	}
	if inherited, set := c.shell.observer.Inherited(name); set {
		return []string{inherited}
	}
	return nil
}

// Get implements expand.Environ.
func (c *choice) Get(name string) expand.Variable {
	var value []string
	switch n, err := strconv.Atoi(name); {
	case name == "@" || name == "*":
		return expand.Variable{Set: true, Kind: expand.Indexed, List: append([]string{}, c.value("@")...)}
	case err == nil && n > 0:
		if all := c.value("@"); n <= len(all) {
			value = all[n-1 : n]
		}
	case name == "#":
		value = []string{strconv.Itoa(len(c.value("@")))}
	case name == "BASH_SOURCE" && c.shell.script != nil:
		value = []string{c.shell.script.Path}
	case name != "IFS": // IFS is ignored: scripts usually set it for one `read`, and restore it in ways that are not tracked
		value = c.value(name)
	}
	switch {
	case value == nil:
		return expand.Variable{}
	case len(value) == 1:
		return expand.Variable{Set: true, Kind: expand.String, Str: value[0]}
	}
	return expand.Variable{Set: true, Kind: expand.Indexed, List: slices.Clone(value)}
}

// Each implements expand.Environ. Only ${!prefix*} needs it.
func (*choice) Each(func(string, expand.Variable) bool) {}

// Set implements expand.WriteEnviron, for ${name:=default}.
func (c *choice) Set(name string, v expand.Variable) error {
	c.shell.variables.put(name, with(c.shell.variables.current[name], []string{v.String()}))
	return nil
}

// config returns the configuration for expanding words. It provides no access to directories, so glob patterns are not
// expanded.
func (c *choice) config() *expand.Config {
	return &expand.Config{
		Env: c,
		CmdSubst: func(w io.Writer, node *syntax.CmdSubst) error {
			_, err := io.WriteString(w, c.shell.printed[node])
			return err
		},
		ProcSubst: func(*syntax.ProcSubst) (string, error) { return Unknown, nil },
	}
}

// fields returns the arguments that words become.
func (c *choice) fields(words ...*syntax.Word) []string {
	all := []string{}
	for _, word := range words {
		limit := len(all) + maxFields
		done := tryExpansion(func() {
			for field, err := range expand.FieldsSeq(c.config(), word) {
				all = append(all, known(field, err))
				if err != nil || len(all) == limit {
					break
				}
			}
		})
		if !done {
			all = append(all, Unknown)
		}
	}
	return all
}

// literal returns a word that is not split, as the value of an assignment.
func (c *choice) literal(word *syntax.Word) string { return c.text(expand.Literal, word) }

func (c *choice) text(how func(*expand.Config, *syntax.Word) (string, error), word *syntax.Word) string {
	text := Unknown
	tryExpansion(func() { text = known(how(c.config(), word)) })
	return text
}

// tryExpansion runs an expansion, and returns false if it panics. Package expand panics on some input that shells accept, such as a
// pattern that is not valid UTF-8.
func tryExpansion(expansion func()) (ok bool) {
	defer func() { ok = recover() == nil }()
	expansion()
	return true
}

func known(text string, err error) string {
	if err != nil || len(text) > maxValueBytes {
		return Unknown
	}
	return text
}

func (s *Shell) assign(a *syntax.Assign) {
	if a.Name == nil || a.Naked {
		return
	}
	if key, ok := a.Index.(*syntax.BinaryArithm); ok && key.Op == syntax.Comma {
		// A table such as facts[$host,state] holds unrelated values, and keys are not tracked.
		s.variables.set(a.Name.Value, Unknown)
		return
	}
	var values [][]string
	s.choices(func(c *choice) {
		value := []string{}
		if a.Array == nil {
			value = append(value, c.literal(a.Value))
		} else {
			for _, element := range a.Array.Elems {
				if element.Value != nil {
					value = append(value, c.fields(element.Value)...)
				}
			}
		}
		switch {
		case a.Index != nil || (a.Append && a.Array != nil):
			value = slices.Concat(c.value(a.Name.Value), value)
		case a.Append:
			value[0] = known(strings.Join(c.value(a.Name.Value), " ")+value[0], nil)
		}
		values = with(values, value[:min(len(value), maxFields)])
	})
	s.variables.put(a.Name.Value, values)
}

// Latest returns the value that a variable was given last.
func (s *Shell) Latest(name string) string {
	return strings.Join((&choice{shell: s}).value(name), " ")
}

// Absolute resolves a path against the current directory, which is Unknown until the script changes it.
func (s *Shell) Absolute(path string) string {
	if filepath.IsAbs(path) || strings.HasPrefix(path, Unknown) {
		return filepath.Clean(path)
	}
	if whole := filepath.Join(s.Latest("PWD"), path); filepath.IsAbs(whole) || strings.HasPrefix(whole, Unknown) {
		return whole
	}
	return Unknown + "/" + path // a leading ".." made Join drop the Unknown directory
}
