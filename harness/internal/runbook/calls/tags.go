package calls

import (
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

// tags are names of Ansible's tags.
type tags []string

// skippedTags returns the tags of --skip-tags among the arguments of ansible-playbook.
func skippedTags(args []string) (skipped tags) {
	for i, arg := range args {
		if list, ok := strings.CutPrefix(arg, "--skip-tags="); ok || (i > 0 && args[i-1] == "--skip-tags") {
			skipped = append(skipped, splitTags(list)...)
		}
	}
	return skipped
}

func splitTags(list string) (split tags) {
	for tag := range strings.FieldsFuncSeq(list, func(r rune) bool { return r == ',' }) {
		split = append(split, strings.TrimSpace(tag))
	}
	return split
}

// match reports whether a play, a role or a task has one of the tags.
func (t tags) match(node *yaml.Node) bool {
	given := field(node, "tags")
	own := splitTags(given.Value)
	for _, tag := range given.Content {
		own = append(own, tag.Value)
	}
	return slices.ContainsFunc(own, func(tag string) bool { return slices.Contains(t, tag) })
}
