package results

import (
	"path"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness/cli/internal/outfile"
)

// Journal is the file that lists the results of the last command in a directory.
const Journal = ".latest-command.json"

// IsOutput reports whether a file is a result of firedrill, by its name and the start of its content. Such a file may lie next to a
// runbook, but is not one of its inputs.
func IsOutput(name string, start []byte) bool {
	name = path.Base(name)
	if slices.Contains([]string{HistoryFile, Journal, DiffFile}, name) || artifactName.MatchString(name) || attemptName.MatchString(name) {
		return true
	}
	if len(start) == 0 { // an output is empty while its command runs
		return slices.Contains([]string{".html", ".json", ".jsonl", ".xml", ".prom", ".csv"}, path.Ext(name))
	}
	return outfile.IsOwn(start)
}
