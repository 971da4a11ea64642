package yamlfile

import (
	"fmt"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// maxValues is the limit of a file's keys and values. A few lines of aliases can stand for billions.
const maxValues = 100_000

// expansion copies a node tree, expanding aliases and merge keys.
type expansion struct {
	values  int
	parents []*yaml.Node // the ancestors of the current node
}

func (e *expansion) of(n *yaml.Node) (_ *yaml.Node, err error) {
	if n.Kind == yaml.AliasNode {
		if slices.Contains(e.parents, n.Alias) {
			return nil, fmt.Errorf("line %d has an alias inside its own anchor", n.Line)
		}
		n = n.Alias
	}
	e.values++
	if e.values > maxValues {
		return nil, fmt.Errorf("the file has more than %s after expanding aliases", words.Count(maxValues, "value"))
	}
	if n.Kind == yaml.ScalarNode {
		return n, checkScalar(n)
	}
	copied := *n
	copied.Content = make([]*yaml.Node, len(n.Content))
	e.parents = append(e.parents, n)
	for i, child := range n.Content {
		if copied.Content[i], err = e.of(child); err != nil {
			return nil, err
		}
	}
	e.parents = e.parents[:len(e.parents)-1]
	if n.Kind == yaml.MappingNode {
		copied.Content, err = merged(copied.Content)
	}
	return &copied, err
}

// checkScalar rejects invisible spaces and leading curly quotes, which word processors insert. Quoted and block scalars may
// contain them.
func checkScalar(n *yaml.Node) error {
	switch {
	case n.Style != 0:
	case strings.ContainsAny(n.Value, invisibleSpaces):
		return invisibleSpaceError(n.Line)
	case strings.IndexAny(n.Value, curlyQuotes) == 0:
		return curlyQuoteError(n.Line)
	}
	return nil
}

// merged returns the keys and values of a mapping. Those of its merge key come first. The mapping's own keys win over them,
// and of several merged mappings the first wins (yaml.org/type/merge.html).
func merged(content []*yaml.Node) ([]*yaml.Node, error) {
	var own, inherited, sources []*yaml.Node
	lines := map[string]int{} // the line number of each key
	for pair := range slices.Chunk(content, 2) {
		key, value := pair[0], pair[1]
		switch first, repeated := lines[key.Value]; {
		case key.Kind != yaml.ScalarNode:
			return nil, fmt.Errorf("line %d has braces or brackets where a key is expected: quote values that begin with a brace", key.Line)
		case repeated:
			return nil, fmt.Errorf("line %d repeats the key %q of line %d: keep one of them", key.Line, words.Clip(key.Value, 40), first)
		case key.ShortTag() != "!!merge":
			own = append(own, pair...)
		case value.Kind == yaml.SequenceNode:
			sources = value.Content
		default:
			sources = []*yaml.Node{value}
		}
		lines[key.Value] = key.Line
	}
	for _, source := range sources {
		if source.Kind != yaml.MappingNode {
			return nil, fmt.Errorf("line %d merges a value that is not a mapping: write <<: *ANCHOR", lines["<<"])
		}
		for pair := range slices.Chunk(source.Content, 2) {
			if _, has := lines[pair[0].Value]; !has {
				inherited = append(inherited, pair...)
				lines[pair[0].Value] = pair[0].Line
			}
		}
	}
	return append(inherited, own...), nil
}
