package calls

import (
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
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
	for _, f := range host.Files {
		r.hostFiles[f.Path] = f
	}
	for _, command := range host.Job.Commands {
		r.inShell(true, func() { r.readJobCommand(command) })
	}
}

// readJobCommand analyzes a command as a one-line script.
func (r *reader) readJobCommand(command layout.JobCommand) {
	var text strings.Builder
	for _, variable := range command.Env {
		name, value, _ := strings.Cut(variable, "=")
		text.WriteString("export " + name + "=" + words.Quote(value) + "; ")
	}
	r.shell.Source(&shellscan.Script{Path: command.Place, Text: text.String() + command.Text})
}
