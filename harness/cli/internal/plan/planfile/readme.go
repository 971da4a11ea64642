package planfile

import (
	"bytes"
	"fmt"
	"slices"
	"text/template"
)

// The files for people next to the runbooks, by their paths from the plan's directory.
const (
	readmeFile     = RunbookDir + "/README.md"
	BackupSettings = RunbookDir + "/backup.conf"
)

// Installer is the script among the starter files that installs the backup job.
const Installer = "install-backup.sh"

// StarterJob is the backup job that init supplies.
type StarterJob struct {
	Settings       string // the content of BackupSettings
	InstallCommand string
	UnsavedKeys    string // a warning about API servers on other hosts, or ""
}

// CheckBackupFilesAbsent returns an error if a file is in the way of the starter job's settings or its installer.
func (d *Directory) CheckBackupFilesAbsent() error {
	return d.CheckAbsent(BackupSettings, RunbookDir+"/"+Installer)
}

// HasScript reports whether the plan has the starter runbook with this file name.
func (d Draft) HasScript(file string) bool {
	return slices.ContainsFunc(d.Runbooks, func(r Runbook) bool { return r.File == file })
}

// readme returns the page for the person on call. The plan must have a runbook.
func (d Draft) readme() ([]byte, error) {
	page, err := d.render("example/README.md.tmpl")
	return fmt.Appendf(page, "\n<!-- %s -->\n", stampFor(page)), err
}

func (d Draft) render(name string) ([]byte, error) {
	t, err := template.ParseFS(example, name)
	if err != nil {
		return nil, err
	}
	var page bytes.Buffer
	err = t.Execute(&page, d)
	return page.Bytes(), err
}
