package layout

import (
	"path"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

// OnlyBackupsSurvive reports whether every host is lost and comes back empty.
func (c *Cluster) OnlyBackupsSurvive() bool {
	return c.TotalLoss && c.ComesBackEmpty(c.Members[0].Host)
}

// LostFiles returns the paths of the user's files that a member's empty replacement lacks. If only the backups survive, these
// include copies of certificates, Kubernetes' configuration, DummyFiles and DecryptionFiles.
func (c *Cluster) LostFiles(m Member) []string {
	lost := m.ConfigurationFiles()
	if !c.OnlyBackupsSurvive() {
		return lost
	}

	lost = append(lost, DummyFiles(m)...)
	for _, f := range m.Files {
		isOfKubernetes := strings.HasPrefix(f.Path, path.Dir(CertificatesDir)+"/") || encryptionConfig.Match(f.Content)
		if (isOfKubernetes && !f.isProgram()) || slices.Contains(m.CertificateFiles(), f.Path) {
			lost = append(lost, f.Path)
		}
	}
	for _, f := range c.DecryptionFiles(m) {
		lost = append(lost, f.Path)
	}
	return slices.Compact(slices.Sorted(slices.Values(lost)))
}

// encryptionConfig matches the file with the keys by which an API server encrypts Secrets.
var encryptionConfig = lazyregexp.New(`kind"?: *["']?EncryptionConfig`)

func (f File) isProgram() bool {
	return f.isScript() || strings.HasPrefix(string(f.Content), "\x7fELF")
}

var absolutePath = lazyregexp.New(`/[\w./@+-]+`)

// DecryptionFiles returns a member's files that the job's decrypt command names, directly or in its script, such as a passphrase.
func (c *Cluster) DecryptionFiles(m Member) (files []File) {
	if c.Job == nil {
		return nil
	}
	commands := c.Job.Decrypt + "\n"
	for _, script := range m.scriptsIn(commands) {
		commands += script.text() + "\n"
	}

	named := absolutePath.FindAllString(commands, -1)
	for _, f := range m.Files {
		if slices.Contains(named, f.Path) && !f.isProgram() {
			files = append(files, f)
		}
	}
	return files
}
