package runbook

import (
	"cmp"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/etcd-firedrill/firedrill/fixtures/pki"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

// enterProject makes a directory with these files the working directory.
func enterProject(t *testing.T, files map[string]string) {
	tree := fstest.MapFS{}
	for name, text := range files {
		tree[name] = &fstest.MapFile{Data: []byte(text)}
	}
	dir := filepath.Join(t.TempDir(), "project")
	if err := os.CopyFS(dir, tree); err != nil {
		t.Fatal(err)
	}
	t.Chdir(dir)
}

func TestARunbookRunsFromTheRootOfItsProject(t *testing.T) {
	for name, c := range map[string]struct {
		runbook, text, others string
		o                     Options
		want                  string // its name from the root, or the beginning of the error
	}{
		"ansible.cfg":             {runbook: "playbooks/etcd/r.yml", others: "ansible.cfg playbooks/roles/a", want: "playbooks/etcd/r.yml"},
		"the nearest ansible.cfg": {runbook: "a/r.yml", others: "ansible.cfg a/ansible.cfg", want: "r.yml"},
		"roles":                   {runbook: "playbooks/r.yml", others: "roles/a", want: "playbooks/r.yml"},
		"bin of a repository":     {runbook: "bin/r", text: `. "$(dirname "$0")/../lib.sh"`, others: ".git/HEAD bin/lib.sh", want: "bin/r"},
		"docs of a repository":    {runbook: "docs/r", text: "cd ..\n", others: ".git/HEAD", want: "r"},
		"outside the repository":  {runbook: "a/r.yml", others: "ansible.cfg a/.git/HEAD", want: "r.yml"},
		"a neighbour in a script": {runbook: "bin/r", text: `. "$PWD/lib.sh"; ansible`, others: "ansible.cfg bin/lib.sh", want: "r"},
		"a neighbour by --arg":    {runbook: "a/r.yml", others: "ansible.cfg hosts a/hosts", o: Options{Args: []string{"-ihosts"}}, want: "r.yml"},
		"a script by itself":      {runbook: "bin/r", text: "echo waiting...\n", others: "ansible.cfg", want: "r"},
		"a file of the root":      {runbook: "bin/r", text: "cat conf/nodes", others: ".git/HEAD conf/nodes", want: "bin/r"},
		"far from an inventory":   {runbook: "a/b/r.yml", others: "inventory/laptops.csv", want: "r.yml"},
		"by the flag":             {runbook: "a/b/r", o: Options{Root: "a"}, want: "b/r"},
		"its own by the flag":     {runbook: "a/r", others: "ansible.cfg", o: Options{Root: "a/"}, want: "r"},
		"a wrong flag":            {runbook: "a/r", others: "b/c", o: Options{Root: "b"}, want: "--project-root: b does not contain"},
	} {
		t.Run(name, func(t *testing.T) {
			files := map[string]string{c.runbook: c.text}
			for other := range strings.FieldsSeq(c.others) {
				files[other] = ""
			}
			enterProject(t, files)
			r, err := Load(c.runbook, &layout.Cluster{}, c.o)
			if err == nil && r.Name != c.want || err != nil && !strings.HasPrefix(err.Error(), c.want+" ") {
				t.Errorf("got %+v, %v, want %s", r, err, c.want)
			}
		})
	}
}

func TestOnlyKeysWithoutACertificateCountAsKeysForSSH(t *testing.T) {
	made, err := pki.New("ops", time.Now())
	if err != nil {
		t.Fatal(err)
	}
	other, err := made.IssueClient("ops", time.Now())
	if err != nil {
		t.Fatal(err)
	}
	key, cert := string(made.KeyPEM()), string(made.CertPEM())
	enterProject(t, map[string]string{"r": "", "ops.key": string(other.KeyPEM()), "vars.yml": "key: |\n" + key, "both.pem": key + cert, "tls/a.key": key, "tls/a.crt": cert})
	r, err := Load("r", &layout.Cluster{}, Options{})
	if got := r.Files.SSHKeys(); err != nil || !slices.Equal(got, []string{"ops.key"}) {
		t.Errorf("got %q, %v, want ops.key", got, err)
	}
}

func TestAProjectIsAtHomeWhereItsConfigurationExpectsItsRoles(t *testing.T) {
	for rolesPath, want := range map[string]string{ // "": its path on this machine
		"/etc/site/roles ; a":         "/etc/site",
		"/etc/site/roles/:/srv/roles": "/etc/site",
		"roles:/usr/share/roles":      "",
		"/srv/galaxy":                 "",
	} {
		enterProject(t, map[string]string{"r.yml": "", "roles/a": "", "ansible.cfg": "[defaults]\n#roles_path = /x/roles\nroles_path = " + rolesPath})
		r, err := Load("r.yml", &layout.Cluster{}, Options{})
		if got, want := r.Home(), cmp.Or(want, r.Files.Dir); err != nil || got != want {
			t.Errorf("%s: got %q, %v, want %q", rolesPath, got, err, want)
		}
	}
}
