package planfile

import (
	"slices"
	"strings"

	"github.com/spf13/pflag"
	"go.yaml.in/yaml/v3"

	"github.com/etcd-firedrill/firedrill/harness/cli/internal/option"
)

// Additions collects the keys that a dry run proposes to add to a plan.
type Additions struct {
	top, disasters yaml.Node
}

// Add proposes a flag as a key for a disaster. For a boolean flag, value is "".
func (a *Additions) Add(d Disaster, f *pflag.Flag, value string) {
	_, isList := f.Value.(pflag.SliceValue)
	in := &a.top
	if option.Named(f.Name).Plan&option.Disaster != 0 {
		in = a.entryOf(d)
	}
	key, node := pairOf(in, f.Name)
	switch {
	case value == "":
		*node = yaml.Node{Kind: yaml.ScalarNode, Value: "true"}
	case isList:
		node.Kind = yaml.SequenceNode
		node.Content = append(node.Content, text(value))
		if setting, has := d.Settings[f.Name]; has && !setting.FromFlag {
			key.LineComment = "insert before the existing entries"
		}
	default:
		*node = *text(value)
	}
}

// entryOf returns the mapping for a disaster's keys. It adds it if it is missing.
func (a *Additions) entryOf(d Disaster) *yaml.Node {
	_, node := pairOf(&a.disasters, d.Name)
	if d.item == 0 {
		return node
	}
	node.Kind = yaml.SequenceNode
	for len(node.Content) < d.item {
		node.Content = append(node.Content, &yaml.Node{Kind: yaml.MappingNode})
	}
	return node.Content[d.item-1]
}

// String returns the proposed keys as YAML, or "" if there are none.
func (a *Additions) String() string {
	all := yaml.Node{Kind: yaml.MappingNode, Content: slices.Clone(a.top.Content)}
	if a.disasters.Content != nil {
		all.Content = append(all.Content, text(disastersKey), &a.disasters)
	}
	if len(all.Content) == 0 {
		return ""
	}
	var lines strings.Builder
	encoder := yaml.NewEncoder(&lines)
	encoder.SetIndent(2)
	_ = encoder.Encode(&all) // the nodes are valid, and writing to a strings.Builder cannot fail
	return lines.String()
}

// pairOf returns a key of a mapping and its value. It adds them if they are missing.
func pairOf(mapping *yaml.Node, name string) (key, value *yaml.Node) {
	for pair := range slices.Chunk(mapping.Content, 2) {
		if pair[0].Value == name {
			return pair[0], pair[1]
		}
	}
	key = &yaml.Node{Kind: yaml.ScalarNode, Value: name}
	value = &yaml.Node{}
	mapping.Kind = yaml.MappingNode
	mapping.Content = append(mapping.Content, key, value)
	return key, value
}

func text(value string) *yaml.Node {
	return &yaml.Node{Kind: yaml.ScalarNode, Tag: "!!str", Value: value}
}
