package clusterimport

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/password"
)

// noteRedacted adds a note for each line of the copied files in which a secret was replaced.
func (n *node) noteRedacted() {
	for _, name := range sortedKeys(n.files) {
		for _, line := range n.files[name].replaced {
			if n.survey.Has(name) {
				n.note("%s:%d: a secret was replaced by %s", name, line, password.Redacted)
			}
		}
	}
}

// listSuspects lists each line of the copies that still looks secret, with its nodes. It shows none of the text, because
// the output may end up in a log.
func listSuspects(nodes []*node) string {
	hosts := map[string]map[int][]string{} // by path and line
	for _, n := range nodes {
		for name, f := range n.files {
			if len(f.suspect) == 0 || !n.survey.Has(name) {
				continue
			}
			if hosts[name] == nil {
				hosts[name] = map[int][]string{}
			}
			for _, line := range f.suspect {
				hosts[name][line] = append(hosts[name][line], n.hostname)
			}
		}
	}
	if len(hosts) == 0 {
		return ""
	}
	var text strings.Builder
	fmt.Fprintf(&text, "\nThese lines may still contain secrets. Review them, and replace each secret with %s before you commit the files:\n",
		password.Redacted)
	for _, name := range sortedKeys(hosts) {
		for _, line := range slices.Sorted(maps.Keys(hosts[name])) {
			fmt.Fprintf(&text, "  %s: %s:%d\n", strings.Join(hosts[name][line], ", "), name, line)
		}
	}
	return text.String()
}
