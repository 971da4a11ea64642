package planfile

import (
	"bytes"
	"slices"
	"text/template"
)

// The files for people next to the runbooks, by their paths from the plan's directory.
const (
	readmeFile     = runbookDir + "/README.md"
	BackupSettings = runbookDir + "/backup.conf"
)

// StarterJob is the backup job that init supplies.
type StarterJob struct {
	Settings        string // the content of BackupSettings
	InstallCommands string
}

// HasScript reports whether the plan has the starter runbook with this file name.
func (d Draft) HasScript(file string) bool {
	return slices.ContainsFunc(d.Runbooks, func(r Runbook) bool { return r.File == file })
}

// readme returns the page for the person on call. The plan must have a runbook.
func (d Draft) readme() ([]byte, error) {
	t, err := template.ParseFS(example, "example/README.md.tmpl")
	if err != nil {
		return nil, err
	}
	var page bytes.Buffer
	err = t.Execute(&page, d)
	return page.Bytes(), err
}
