package console

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

// yamlWriter writes each line or object of JSON as a document of YAML.
type yamlWriter struct {
	to   io.Writer
	text bytes.Buffer // an incomplete JSON value
}

func (w *yamlWriter) Write(p []byte) (int, error) {
	w.text.Write(p)
	if !json.Valid(w.text.Bytes()) {
		return len(p), nil
	}
	decoder := json.NewDecoder(&w.text)
	decoder.UseNumber()
	var value any
	err := decoder.Decode(&value)
	w.text.Reset()
	document := bytes.NewBufferString("---\n")
	if err == nil {
		encoder := yaml.NewEncoder(document)
		encoder.SetIndent(2)
		encoder.CompactSeqIndent()
		err = encoder.Encode(yamlNode(value))
	}
	if err != nil {
		return 0, fmt.Errorf("write YAML: %w", err)
	}
	// Escape "##", which starts a command in CI logs. It occurs only in quoted strings: see yamlNode.
	if _, err := w.to.Write(bytes.ReplaceAll(document.Bytes(), []byte("##"), []byte(`#\u0023`))); err != nil {
		return 0, err
	}
	return len(p), nil
}

// yamlNode converts a decoded JSON value to YAML, with sorted keys. Strings that a CI system could interpret as log commands
// are quoted, so that they never start a line: see harness.Printable.
func yamlNode(value any) *yaml.Node {
	n := &yaml.Node{Kind: yaml.ScalarNode}
	switch v := value.(type) {
	case map[string]any:
		n.Kind = yaml.MappingNode
		for _, key := range slices.Sorted(maps.Keys(v)) {
			n.Content = append(n.Content, yamlNode(key), yamlNode(v[key]))
		}
	case []any:
		n.Kind = yaml.SequenceNode
		for _, item := range v {
			n.Content = append(n.Content, yamlNode(item))
		}
	case string:
		n.SetString(v)
		if err := n.Encode(v); err != nil || strings.Contains(v, "::") || strings.Contains(v, "##") {
			n.Style = yaml.DoubleQuotedStyle
		}
	case nil:
		n.Value = "null"
	default: // a number, true or false
		n.Value = fmt.Sprint(v)
	}
	return n
}
