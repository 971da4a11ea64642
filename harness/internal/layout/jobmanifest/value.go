package jobmanifest

import (
	"fmt"
	"slices"

	"go.yaml.in/yaml/v3"

	"github.com/etcd-firedrill/firedrill/harness/text/yamlfile"
)

// Value is a YAML node of a manifest. A missing value is empty, and has its parent's line number.
type Value struct {
	File string // on the user's machine
	node *yaml.Node
}

// At returns the value at a path of keys.
func (v Value) At(keys ...string) Value {
	for _, key := range keys {
		child := &yaml.Node{Line: v.node.Line}
		if at := slices.Index(v.Keys(), key); at >= 0 {
			child = v.node.Content[2*at+1]
		}
		v.node = child
	}
	return v
}

// Keys returns the keys of a mapping.
func (v Value) Keys() (keys []string) {
	if v.node.Kind != yaml.MappingNode {
		return nil
	}
	for pair := range slices.Chunk(v.node.Content, 2) {
		keys = append(keys, pair[0].Value)
	}
	return keys
}

// Items returns the items of a list.
func (v Value) Items() (items []Value) {
	if v.node.Kind != yaml.SequenceNode {
		return nil
	}
	for _, item := range v.node.Content {
		items = append(items, Value{v.File, item})
	}
	return items
}

// Text returns a scalar.
func (v Value) Text() string { return v.node.Value }

// IsTrue reports whether a scalar means true.
func (v Value) IsTrue() bool {
	value, _ := yamlfile.Bool(v.Text())
	return value
}

// Place returns the file and the line.
func (v Value) Place() string { return fmt.Sprint(v.File, ":", v.node.Line) }

// LineInFile converts a line number within Text to a line number in the file. Only literal blocks ("|") preserve line breaks,
// so for other scalars it returns the first line.
func (v Value) LineInFile(line int) int {
	if v.node.Style&yaml.LiteralStyle == 0 {
		return v.node.Line
	}
	return v.node.Line + line
}

// plain returns the value in the types of encoding/json. Like kubectl it follows YAML 1.1, in which yes is true.
func (v Value) plain() any {
	switch truth, isBool := yamlfile.Bool(v.Text()); {
	case v.node.Kind == 0: // it is missing
		return nil
	case v.node.Kind == yaml.MappingNode:
		mapping := map[string]any{}
		for pair := range slices.Chunk(v.node.Content, 2) {
			mapping[pair[0].Value] = Value{v.File, pair[1]}.plain()
		}
		return mapping
	case v.node.Kind == yaml.SequenceNode:
		list := []any{}
		for _, item := range v.Items() {
			list = append(list, item.plain())
		}
		return list
	case isBool && v.node.Style == 0:
		return truth
	}
	var scalar any
	if v.node.ShortTag() == "!!timestamp" || v.node.Decode(&scalar) != nil {
		return v.Text()
	}
	return scalar
}
