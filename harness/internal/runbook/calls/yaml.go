package calls

import (
	"iter"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// shortName returns the name of a module of ansible-core without its collection.
func shortName(module string) string {
	return strings.TrimPrefix(strings.TrimPrefix(module, "ansible.builtin."), "ansible.legacy.")
}

// fields returns the keys and values of a mapping.
func fields(node *yaml.Node) iter.Seq2[string, *yaml.Node] {
	return func(yield func(string, *yaml.Node) bool) {
		for i := 0; node.Kind == yaml.MappingNode && i+1 < len(node.Content); i += 2 {
			value := node.Content[i+1]
			if value.Kind == yaml.AliasNode { // its Value is the name of the anchor
				value = &yaml.Node{Value: value.Alias.Value}
			}
			if !yield(shortName(node.Content[i].Value), value) {
				return
			}
		}
	}
}

// field returns the value of a key, or an empty node.
func field(node *yaml.Node, key string) *yaml.Node {
	for name, value := range fields(node) {
		if name == key {
			return value
		}
	}
	return &yaml.Node{}
}

// argument returns an argument of a module, from a mapping or from the form key=value.
func argument(args *yaml.Node, key string) string {
	for word := range strings.FieldsSeq(strings.NewReplacer("{{ ", "{{", " }}", "}}").Replace(args.Value)) {
		if value, ok := strings.CutPrefix(word, key+"="); ok {
			return strings.Trim(value, `"'`)
		}
	}
	return field(args, key).Value
}

// variables holds the variables of a playbook. A variable with conflicting definitions is Unknown, because Ansible's precedence
// rules are not implemented.
type variables map[string]string

func (v variables) define(mapping *yaml.Node) {
	for name, node := range fields(mapping) {
		if node.Tag == "!vault" {
			v[name] = shellscan.Unknown
		} else {
			v.set(name, node.Value)
		}
	}
}

func (v variables) set(name, value string) {
	if old, defined := v[name]; (defined && old != value) || value == "" {
		value = shellscan.Unknown
	}
	v[name] = value
}

var (
	extraVariable = lazyregexp.New(`(?:^-e|^--extra-vars=|^|\s)(\w+)=(\S+)`)
	expression    = lazyregexp.New(`(?s)\{\{.*?\}\}|\{%.*%\}|\{#.*?#\}`)
)

// override sets the variables in the arguments of ansible-playbook, which win over all others.
func (v variables) override(args []string) {
	for _, arg := range args {
		for _, match := range extraVariable.FindAllStringSubmatch(arg, -1) {
			v[match[1]] = match[2]
		}
	}
}

// expand replaces each {{ name }} by its value, and all other Jinja by shellscan.Unknown.
func (v variables) expand(text string) string {
	const maxDepth = 4 // how deeply variables may refer to other variables
	for range maxDepth {
		text = expression.ReplaceAllStringFunc(text, func(jinja string) string {
			if value, ok := v[strings.Trim(jinja, "{} ")]; ok {
				return strings.TrimSpace(value)
			}
			return shellscan.Unknown
		})
	}
	return expression.ReplaceAllString(text, shellscan.Unknown)
}
