package shellscan

import "slices"

// variables has the values that each variable may have, one for each branch that set it. A value is a list, as an
// array is; nil means that the script has not set it. "@" has the positional parameters.
type variables map[string][][]string

// store has the variables of a shell. It logs each change, so that the cost of a branch or a subshell depends on what that
// assigns, and not on the number of variables.
type store struct {
	current variables
	log     []change
}

type change struct {
	name   string
	before [][]string
}

func newStore() *store { return &store{current: variables{}} }

// of returns the values of a variable: at least one.
func (s *store) of(name string) [][]string { return orUnset(s.current[name]) }

func orUnset(values [][]string) [][]string {
	if len(values) > 0 {
		return values
	}
	return [][]string{nil}
}

// put replaces the possible values of a variable. They must never be changed in place.
func (s *store) put(name string, values [][]string) {
	s.log = append(s.log, change{name, s.current[name]})
	s.current[name] = values
}

func (s *store) putAll(all variables) {
	for name, values := range all {
		s.put(name, values)
	}
}

// set gives a variable one value.
func (s *store) set(name string, value ...string) {
	s.put(name, [][]string{append([]string{}, value...)})
}

// undoAfter calls read, and then reverts its changes.
func (s *store) undoAfter(read func()) {
	start := len(s.log)
	read()
	for _, c := range slices.Backward(s.log[start:]) {
		s.current[c.name] = c.before
	}
	s.log = s.log[:start]
}

// mergeAfter calls read, and then adds the earlier values to each variable that it has changed.
func (s *store) mergeAfter(read func()) {
	start := len(s.log)
	read()

	changes := s.log[start:]
	s.log = s.log[:start] // an enclosing branch needs only the first change of each variable
	merged := map[string]bool{}
	for _, c := range changes {
		if merged[c.name] {
			continue
		}
		merged[c.name] = true
		s.log = append(s.log, c)
		for _, old := range orUnset(c.before) {
			s.current[c.name] = with(s.current[c.name], old)
		}
	}
}
