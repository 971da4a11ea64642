package calls

import (
	"path"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/location"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// OfJob reads the backup job of a host, and the scripts that it starts among the cluster's files. It skips the starter job,
// which has code for every kind of cluster, and gets its programs and its settings from the drill.
func OfJob(host layout.Member, c *layout.Cluster) Found {
	if c.HasStarterJob() {
		return Found{}
	}
	return cached(Start{Dir: shellscan.Unknown, Name: c.Job.Name()}, c, host, func(r *reader) { r.readJob(host) })
}

func (r *reader) readJob(host layout.Member) {
	r.ofJob = true
	for _, f := range host.Files {
		r.hostFiles[f.Path] = f
	}
	for _, command := range host.Job.Commands {
		r.inShell(true, func() { r.readJobCommand(command) })
	}
}

// readJobCommand analyzes a command as a one-line script, padded with empty lines so that it keeps its original line number.
func (r *reader) readJobCommand(command layout.JobCommand) {
	at := location.Parse(command.Place).Innermost() // package layout always gives it a line
	var text strings.Builder
	text.WriteString(strings.Repeat("\n", at.Line-1))
	for _, variable := range command.Env {
		name, value, _ := strings.Cut(variable, "=")
		text.WriteString("export " + name + "=" + words.Quote(value) + "; ")
	}
	r.shown[at.File] = at.File
	r.shell.Source(&shellscan.Script{Path: at.File, Text: text.String() + command.Text})
}

// debianScript matches the files of Debian that scripts read for their variables and functions.
var debianScript = lazyregexp.New(`^/etc/(profile|environment|os-release|bash\.bashrc)$|/lib/(lsb/init-functions|os-release)$|/\.(profile|bashrc)$`)

// noteAbsent records a script that the job starts or sources, and that is not among the cluster's files.
func (r *reader) noteAbsent(at string) {
	if path.IsAbs(at) && !strings.Contains(at, shellscan.Unknown) && !debianScript.MatchString(at) {
		r.found.Absent = append(r.found.Absent, r.call([]string{at}, r.shell.Spans()))
	}
}
