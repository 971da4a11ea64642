package layout

import (
	"cmp"
	"maps"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness/internal/password"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// authExample matches the authentication method in cluster.yaml, and the dummy password that `cluster new` writes.
var authExample = lazyregexp.New(`(?m)^(# )?(auth: (none|password|certificate|unknown)|passwords: \{root: made-up\})$`)

// SuspectLines returns the lines of cluster.yaml and of the machines' text files that may contain a secret, as "FILE:LINE".
func (c *Cluster) SuspectLines() (places []string) {
	files := slices.Concat([]File{c.given.file}, c.Workstation.Files)
	for _, m := range c.Hosts() {
		files = append(files, m.Files...)
	}
	bySource := map[string]File{}
	for _, f := range files {
		if f.From != "" && !f.isBinary() {
			bySource[f.From] = f
		}
	}

	for _, name := range slices.Sorted(maps.Keys(bySource)) {
		f := bySource[name]
		text := authExample.ReplaceAllString(f.text(), "")
		for _, line := range f.WithoutGenerated(password.SecretLines(cmp.Or(f.Path, name), text)) {
			places = append(places, c.place(f, line))
		}
	}
	return places
}

// LearnSecrets tells a masker the secrets that a file's text alone does not show: the passwords of etcd's users, Kubernetes
// Secrets, and the variables that the profiles and the backup job use as passwords.
func (c *Cluster) LearnSecrets(masker *password.Masker) {
	if c.Auth != nil {
		for _, value := range c.Auth.Passwords {
			masker.LearnVariables([]string{"password=" + value})
		}
	}
	if c.Job != nil && c.Job.InKubernetes != nil {
		c.Job.InKubernetes.Manifests.TeachSecrets(masker)
	}

	for _, m := range c.Hosts() {
		if m.Job == nil {
			continue
		}
		masker.Learn(m.Job.Command)
		for _, script := range m.Job.Scripts {
			masker.Learn(script.text())
		}
	}
	for _, f := range c.ProfileFiles() {
		masker.Learn(f.text())
	}
}
