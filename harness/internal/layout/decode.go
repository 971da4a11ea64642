package layout

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// maxQuoted is how many characters of a key or a value an error quotes.
const maxQuoted = 60

// normalize adjusts the YAML value n of a key so that it decodes into type t: where t is a slice, a single value becomes a
// one-element list. It rejects unknown keys and values of the wrong type. Each error begins with the line number.
func normalize(key string, n *yaml.Node, t reflect.Type) (*yaml.Node, []error) {
	switch kind := t.Kind(); {
	case n.ShortTag() == "!!null":
		return n, nil
	case kind == reflect.Pointer:
		return normalize(key, n, t.Elem())
	case kind == reflect.Slice:
		return normalizeList(key, n, t.Elem())
	case kind == reflect.Struct || kind == reflect.Map:
		return normalizeMapping(key, n, t)
	case n.Kind != yaml.ScalarNode:
		return nil, []error{hint.Add(fmt.Errorf("%d: %s must be a single value here, not a list or mapping", n.Line, key),
			"quote values that contain a colon, bracket or brace")}
	case n.Decode(reflect.New(t).Interface()) == nil && (kind != reflect.Int || n.ShortTag() == "!!int"):
		return n, nil
	}
	wanted := map[reflect.Kind]string{reflect.Bool: "true or false", reflect.Int: "a whole number", reflect.Int64: "a duration, such as 5s"}[t.Kind()]
	return nil, []error{fmt.Errorf("%d: %s must be %s, got %q", n.Line, key, cmp.Or(wanted, "a string"), words.Clip(n.Value, maxQuoted))}
}

func normalizeList(key string, n *yaml.Node, itemType reflect.Type) (list *yaml.Node, errs []error) {
	items := n.Content
	if n.Kind != yaml.SequenceNode {
		items = []*yaml.Node{n}
	}
	if n.Kind == yaml.ScalarNode && n.Style == 0 && strings.ContainsAny(n.Value, ", ") {
		return nil, []error{hint.Add(fmt.Errorf("%d: %s must be a list; %q looks like several values in one string", n.Line, key,
			words.Clip(n.Value, maxQuoted)), "write %s: [A, B]", key)}
	}
	list = &yaml.Node{Kind: yaml.SequenceNode, Line: n.Line, Content: make([]*yaml.Node, len(items))}
	for i, item := range items {
		value, ofItem := normalize(key, item, itemType)
		list.Content[i] = value
		errs = append(errs, ofItem...)
	}
	return list, errs
}

func normalizeMapping(key string, n *yaml.Node, t reflect.Type) (*yaml.Node, []error) {
	if n.Kind != yaml.MappingNode {
		return nil, []error{hint.Add(fmt.Errorf("%d: %s must be a mapping of keys to values", n.Line, key),
			"write each entry as KEY: VALUE, with a space after the colon")}
	}
	mapping := &yaml.Node{Kind: yaml.MappingNode, Line: n.Line}
	var errs []error
	for pair := range slices.Chunk(n.Content, 2) {
		valueType, err := typeOfKey(pair[0], t)
		if err != nil {
			errs = append(errs, err)
			continue
		}
		value, ofValue := normalize(words.Clip(pair[0].Value, maxQuoted), pair[1], valueType)
		errs = append(errs, ofValue...)
		mapping.Content = append(mapping.Content, pair[0], value)
	}
	return mapping, errs
}

// typeOfKey returns the type of a key's value in a map or a struct.
func typeOfKey(key *yaml.Node, t reflect.Type) (reflect.Type, error) {
	if t.Kind() == reflect.Map {
		return t.Elem(), nil
	}
	var known []string
	for _, field := range reflect.VisibleFields(t) {
		switch name := keyOfField(field); name {
		case "":
		case key.Value:
			return field.Type, nil
		default:
			known = append(known, name)
		}
	}
	name := words.Clip(key.Value, maxQuoted)
	err := fmt.Errorf("%d: unknown key %q", key.Line, name)
	if near := words.Nearest(name, known); len(near) > 0 {
		return nil, hint.Add(err, "did you mean %s?", strings.Join(near, " or "))
	}
	return nil, hint.Add(err, "valid keys here are %s", strings.Join(known, ", "))
}

// keyOfField returns the key that sets a field of a struct, or "" if none does.
func keyOfField(field reflect.StructField) string {
	tag, _, _ := strings.Cut(field.Tag.Get("yaml"), ",")
	if !field.IsExported() || field.Anonymous || tag == "-" {
		return ""
	}
	return cmp.Or(tag, strings.ToLower(field.Name))
}

// lineIn searches n at any depth, and returns the first line where value appears under key. It falls back to the key's first
// line, and then to 0.
func lineIn(n *yaml.Node, key, value string) int {
	var ofKey, ofValue int
	var search func(n *yaml.Node, belowKey bool)
	search = func(n *yaml.Node, belowKey bool) {
		if belowKey && value != "" && n.Value == value {
			ofValue = cmp.Or(ofValue, n.Line)
		}
		for i, child := range n.Content {
			isValue := n.Kind == yaml.MappingNode && i%2 == 1 && n.Content[i-1].Value == key
			if isValue {
				ofKey = cmp.Or(ofKey, n.Content[i-1].Line)
			}
			search(child, belowKey || isValue)
		}
	}
	search(n, false)
	return cmp.Or(ofValue, ofKey)
}
