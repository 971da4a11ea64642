package drill

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/password"
	"github.com/etcd-firedrill/firedrill/harness/internal/password/withhold"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook"
)

func TestADrillShowsTheWordsOfItsInputsButNotTheirValues(t *testing.T) {
	dir := t.TempDir()
	for name, text := range map[string]string{
		"restore.sh": "#!/bin/bash\n. \"$(dirname \"$0\")/.env\"\n. \"$(dirname \"$0\")/lib.sh\"\netcdctl --user root:Wvj7FAc9QeWJ get zorbling\n",
		"lib.sh":     "quibble() {\n  local room=dUStPKR0CsTy4Qwb8D\n}\n",
		".env":       "SEAL=fortunately\nPIN=tiger\nSPOOL=/srv/qspool/restores\nHOOK=https://hooks.zorbchat.com/T0AAB7Q\nNAS_HOST=zorbnas01\n",
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	path := filepath.Join(dir, "restore.sh")

	t.Setenv("FROM_CI", "zdocJ2isAjIh")
	cluster := &layout.Cluster{Members: []layout.Member{{Host: "m1", Hostname: "k8smaster2"}}}
	rb, err := runbook.Load(path, cluster, runbook.Options{Env: []string{"FROM_CI", "CUSTOMER=marmalade", "NODE=k8smaster2"}})
	if err != nil {
		t.Fatal(err)
	}
	inContainers := plan{layout: cluster, runbook: rb}
	local := plan{steps: []harness.Step{{Do: harness.Executable{Path: path}}}}

	const fromFiles = "zorbling quibble /srv/qspool/restores zorbnas01 hooks.zorbchat.com/T0AAB7Q Wvj7FAc9QeWJ tiger fortunately dUStPKR0CsTy4Qwb8D Oq9wMxEhh2FD"
	const filtered = "zorbling quibble /srv/qspool/restores zorbnas01 hooks.zorbchat.com/[] *** [] [] [] []"
	const fromOptions = " k8smaster2 zdocJ2isAjIh marmalade"
	placeholder := regexp.MustCompile(`withheld-\w+`)
	for name, c := range map[string]struct {
		plan       plan
		options    Options
		text, want string
	}{
		"with a cluster":         {inContainers, Options{}, fromFiles + fromOptions, filtered + " k8smaster2 *** ***"},
		"with ShowOutput":        {inContainers, Options{ShowOutput: true}, fromFiles + fromOptions, fromFiles + " k8smaster2 *** ***"},
		"without a cluster":      {local, Options{}, fromFiles, filtered},
		"a documented procedure": {plan{}, Options{}, fromFiles, fromFiles},
	} {
		var passwords password.Masker
		filter := c.plan.prepareMasking(&passwords, c.options)
		if got := placeholder.ReplaceAllString(filter.Text(passwords.Output(c.text)), ""); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestNumbersAreShownUnlessTheyMayBeSecretOrData(t *testing.T) {
	path := filepath.Join(t.TempDir(), "restore.sh")
	if err := os.WriteFile(path, []byte("#!/bin/bash\n"), 0o700); err != nil {
		t.Fatal(err)
	}
	flags := []string{"initial-cluster-token=Tq4Zr8Lw2Xv6Nb1Km", "backup-gpg=Hc7Jd3Ms9Pf5Wy2Ga", "cert-file=/pki/zorbling.crt"}
	cluster := &layout.Cluster{Members: []layout.Member{{Host: "m1", Flags: flags}}}
	rb, err := runbook.Load(path, cluster, runbook.Options{Env: []string{"CODE=4938170", "ROOM=blue-7730152"}})
	if err != nil {
		t.Fatal(err)
	}

	const text = "104857600 4938170 7730152 Tq4Zr8Lw2Xv6Nb1Km Hc7Jd3Ms9Pf5Wy2Ga /pki/zorbling.crt"
	for want, o := range map[string]Options{
		"104857600 *** [] [] [] /pki/zorbling.crt": {},
		"[] *** [] [] [] /pki/zorbling.crt":        {PreloadFrom: "own.db", Keep: true},
	} {
		var passwords password.Masker
		filter := (&plan{layout: cluster, runbook: rb}).prepareMasking(&passwords, o)
		if got := regexp.MustCompile(`withheld-\w+`).ReplaceAllString(filter.Text(passwords.Output(text)), ""); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestSettingsAreNotMistakenForCode(t *testing.T) {
	for name, c := range map[string]struct {
		text    string
		isShown bool
	}{
		"a list of accounts":          {"- name: Backup robot\n  pin: qzvkwmxplrtb\n", false},
		"an account with a shell":     {"- name: robot\n  shell: /bin/sh\n  pin: qzvkwmxplrtb\n", false},
		"an account with roles":       {"- name: robot\n  roles: [root]\n  pin: qzvkwmxplrtb\n", false},
		"a setting under a condition": {"#!/bin/bash\nf() {\n  :\n}\nif true; then\n  UNSEAL=qzvkwmxplrtb\nfi\n", false},
		"a setting after a short one": {"f() { :; }\ncase $1 in\n*)\n  UNSEAL=qzvkwmxplrtb\nesac\n", false},
		"an account with a full name": {"- name: Backup robot\n  shell: /bin/bash\n  roles: [ops]\n  pin: qzvkwmxplrtb\n", false},
		"a task for a shell":          {"- name: Stop it\n  shell: pkill zorblingly\n", true},
		"an account with a template":  {"- name: Backup robot\n  shell: \"{{ login }}\"\n  pin: qzvkwmxplrtb\n", false},
		"an account with a comment":   {"- name: Backup robot\n  shell: /bin/sh # login\n  pin: qzvkwmxplrtb\n", false},
		"a task":                      {"- name: Stop it\n  tags: stop\n  systemd:\n    name: zorblingly\n", true},
		"a function's variable":       {"stop() {\n  kind=zorblingly\n}\n", true},
	} {
		v := vocabulary{filter: withhold.ForSecrets(time.Now()), passwords: new(password.Masker)}
		v.learnFile("file", c.text)
		got := v.filter.Text("qzvkwmxplrtb zorblingly")
		if strings.Contains(got, "qzvkwmxplrtb") || strings.Contains(got, "zorblingly") != c.isShown {
			t.Errorf("%s: got %q, want the words of code and no setting", name, got)
		}
	}
}

func TestTheValuesInAFileThatTheBackupJobSourcesAreNotShown(t *testing.T) {
	job := &layout.HostJob{
		Commands: []layout.JobCommand{{Text: "sh -c '. /etc/etcd/backup.env && /usr/local/bin/backup.sh'"}},
		Scripts: []layout.File{
			{Path: "/etc/etcd/backup.env", Content: []byte("#!/bin/sh\nROLE=qzvkwmxplrtb\n")},
			{Path: "/usr/local/bin/backup.sh", Content: []byte("#!/bin/sh\nKIND=zorblingly\n")},
		},
	}
	p := plan{layout: &layout.Cluster{Members: []layout.Member{{Host: "m1", Job: job}}}}
	got := p.prepareMasking(new(password.Masker), Options{}).Text("zorblingly qzvkwmxplrtb")
	if !regexp.MustCompile(`^zorblingly \[withheld-\w+\]$`).MatchString(got) {
		t.Errorf("got %q, want only the script's word", got)
	}
}
