package runbook

import (
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
)

// runbookFile locates the continuation lines, here-documents and multi-line quoted strings of a runbook. The last two often
// contain a script for a remote host, and their positions let a diagnosis point to a line within that script.
func runbookFile(path, source string) harness.RunbookFile {
	file := harness.RunbookFile{Path: path}
	var command strings.Builder
	number, first := 0, 1
	for line := range strings.Lines(source) {
		number++
		command.WriteString(line)
		switch {
		case strings.HasSuffix(line, "\\\n"), strings.HasSuffix(line, "\\\r\n"):
			file.Continued = append(file.Continued, number)
			continue
		case shellscan.OpensDocument(command.String()):
			file.HereDocuments = append(file.HereDocuments, harness.HereDocument{Command: first, Input: number + 1})
		case shellscan.OpensQuote(command.String()):
			file.HereDocuments = append(file.HereDocuments, harness.HereDocument{Command: first, Input: first})
		}
		first = number + 1
		command.Reset()
	}
	return file
}
