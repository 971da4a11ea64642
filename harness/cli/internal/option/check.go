package option

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// Source is the origin of a value.
type Source int

// The sources, from the lowest to the highest precedence.
const (
	File Source = iota + 1 // the configuration file, or a sweep that is resumed
	Variable
	Typed // on the command line, or in a plan
)

// Value is the value of an option that is in use.
type Value struct {
	Words  []string
	Source Source
}

// Values has the options that are in use, by their names.
type Values map[string]Value

// Only returns the values of these options.
func (v Values) Only(names ...string) Values {
	some := maps.Clone(v)
	maps.DeleteFunc(some, func(name string, _ Value) bool { return !slices.Contains(names, name) })
	return some
}

func (v Values) has(term string) bool {
	name, word, hasWord := strings.Cut(term, " ")
	value, inUse := v[name]
	return inUse && (!hasWord || slices.Contains(value.Words, word))
}

func nameOf(term string) string {
	name, _, _ := strings.Cut(term, " ")
	return name
}

// Check returns an error for the first rule that a command's options violate.
func Check(command Commands, values Values) error {
	values = maps.Clone(values)
	for _, rule := range Rules() {
		if !rule.Commands().Has(command) {
			continue
		}
		for _, term := range rule.Terms {
			err := rule.check(term, values)
			if err == nil {
				continue
			}
			if values[nameOf(term)].Source > rule.Ignores {
				return err
			}
			delete(values, nameOf(term)) // the option is ignored, so later rules must not see it
		}
	}
	return nil
}

// Commands returns the commands to which the rule applies.
func (r Rule) Commands() Commands {
	commands := takingAny(r.Terms...) & (takingAny(r.Needs) | takingAny(r.Excludes...))
	if r.Only != 0 {
		commands &= r.Only
	}
	return commands
}

func takingAny(terms ...string) (commands Commands) {
	for _, term := range terms {
		commands |= Named(nameOf(term)).TakenBy()
	}
	return commands
}

func (r Rule) check(term string, values Values) error {
	exempt := values.has(r.Unless) || (r.If != "" && !values.has(r.If))
	if exempt || !values.has(term) {
		return nil
	}

	if r.Needs != "" && !values.has(r.Needs) {
		return r.refuse(term, "requires", r.Needs, "add --"+r.Needs)
	}
	if i := slices.IndexFunc(r.Excludes, values.has); i >= 0 {
		return r.refuse(term, "cannot be combined with", r.Excludes[i], "remove one of the two options")
	}
	return nil
}

func (r Rule) refuse(term, relation, other, usualHint string) error {
	err := fmt.Errorf("--%s %s --%s, because %s", term, relation, other, r.Reason)
	return Refuse(hint.Add(err, "%s", cmp.Or(r.Hint, usualHint)), nameOf(term), nameOf(other))
}

// EnabledBy returns the option that must also be set for the named option's environment variable to take effect, or "". For
// example, etcd-mirror is enabled by etcd-version.
func EnabledBy(name string) string {
	for _, rule := range Rules() {
		if rule.Ignores == Variable && slices.Contains(rule.Terms, name) {
			return rule.Needs
		}
	}
	return ""
}
