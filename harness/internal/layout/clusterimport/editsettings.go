package clusterimport

import (
	"cmp"
	"reflect"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/etcd-firedrill/firedrill/harness/text/yamlfile"
)

// settingEdit sets the value below a path of keys in cluster.yaml. The value "" removes the last key.
type settingEdit struct {
	keys  []string
	value any
}

// editSettings returns cluster.yaml with the edits. Other keys and comments stay. Aliases are expanded, because an edit must
// not reach another host.
func editSettings(text string, edits []settingEdit) (string, error) {
	if len(edits) == 0 {
		return text, nil
	}
	hasCRLF := strings.Contains(text, "\r\n")
	text = strings.ReplaceAll(strings.TrimPrefix(text, byteOrderMark), "\r\n", "\n")
	document, err := parseSettings(text)
	if err != nil {
		return "", err
	}

	var out strings.Builder
	if document == nil {
		out.WriteString(strings.TrimLeft(text+"\n", "\n"))
		document = &yaml.Node{Kind: yaml.DocumentNode, Content: []*yaml.Node{{Kind: yaml.MappingNode}}}
	}
	for _, edit := range edits {
		if err := setKey(document.Content[0], edit.keys, edit.value); err != nil {
			return "", err
		}
	}
	encoder := yaml.NewEncoder(&out)
	encoder.SetIndent(2)
	if err := encoder.Encode(document); err != nil {
		return "", err
	}

	edited := restoreComments(text, out.String())
	if hasCRLF {
		edited = strings.ReplaceAll(edited, "\n", "\r\n")
	}
	return edited, nil
}

// parseSettings returns the document with its comments, or nil if it has no keys.
func parseSettings(text string) (*yaml.Node, error) {
	expanded, err := yamlfile.Read(strings.NewReader(text))
	if err != nil || expanded == nil {
		return nil, err
	}
	var document yaml.Node
	if err := yaml.Unmarshal([]byte(text), &document); err != nil {
		return nil, err
	}
	if top := document.Content[0]; top.Kind != yaml.MappingNode || hasAlias(top) {
		document.Content[0] = copyWithoutAnchors(expanded)
	}
	return &document, nil
}

func hasAlias(n *yaml.Node) bool {
	return n.Kind == yaml.AliasNode || slices.ContainsFunc(n.Content, hasAlias)
}

func copyWithoutAnchors(n *yaml.Node) *yaml.Node {
	copied := *n
	copied.Anchor = ""
	copied.Content = nil
	for _, child := range n.Content {
		copied.Content = append(copied.Content, copyWithoutAnchors(child))
	}
	return &copied
}

func setKey(mapping *yaml.Node, keys []string, value any) error {
	at := 0
	for at < len(mapping.Content) && mapping.Content[at].Value != keys[0] {
		at += 2
	}
	removes := value == ""
	if at == len(mapping.Content) {
		if removes {
			return nil
		}
		if at == 0 { // it was null or {}
			*mapping = yaml.Node{Kind: yaml.MappingNode}
		}
		mapping.Content = append(mapping.Content, &yaml.Node{Kind: yaml.ScalarNode, Tag: "!!str", Value: keys[0]}, &yaml.Node{})
	}

	old := mapping.Content[at+1]
	switch {
	case len(keys) > 1:
		return setKey(old, keys[1:], value)
	case removes:
		mapping.Content = slices.Delete(mapping.Content, at, at+2)
		return nil
	}

	var encoded yaml.Node
	if err := encoded.Encode(value); err != nil {
		return err
	}
	isBlock := old.Style != yaml.FlowStyle && len(old.Content) > 0 && len(encoded.Content) > 0
	_, isHost := value.(host)
	if encoded.Kind != yaml.ScalarNode && !isBlock && !isHost {
		encoded.Style = yaml.FlowStyle
	}
	key := mapping.Content[at]
	if !isBlock { // the encoder would put the key's comment between the key and such a value
		encoded.LineComment = cmp.Or(old.LineComment, key.LineComment)
		key.LineComment = ""
	}
	mapping.Content[at+1] = &encoded
	return nil
}

// restoreComments puts back the blank lines that the encoder drops, and the comments above removed keys.
func restoreComments(original, edited string) string {
	before := strings.Split(original, "\n")
	after := strings.Split(edited, "\n")
	for _, block := range slices.Backward(changedBlocks(before, after)) {
		var lost []string
		for _, line := range before[block.I1:block.I2] {
			content := strings.TrimSpace(line)
			isLostComment := strings.HasPrefix(content, "#") && !strings.Contains(edited, content)
			if isLostComment || (content == "" && block.J1 == block.J2) {
				lost = append(lost, line)
			}
		}
		after = slices.Insert(after, block.J1, lost...)
	}

	restored := strings.Join(after, "\n")
	var want, got any
	if yaml.Unmarshal([]byte(edited), &want) != nil || yaml.Unmarshal([]byte(restored), &got) != nil || !reflect.DeepEqual(got, want) {
		return edited // the lines were part of a multi-line string
	}
	return restored
}
