package layout

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	. "github.com/onsi/gomega"
)

func TestSettingsAreReadAsPeopleWriteThem(t *testing.T) {
	const job = "backup-job:\n  timer: nightly\n  files: [/srv]\n"
	for name, text := range map[string]string{
		"CRLF":            strings.ReplaceAll(job, "\n", "\r\n"),
		"a list of one":   strings.Replace(job, "[/srv]", "/srv", 1),
		"an alias":        "units: &none []\ns3: {buckets: *none}\n" + job,
		"a merge key":     "backup-job: {<<: {timer: other, files: [/srv]}, timer: nightly}\n",
		"a last ---":      job + "---\n",
		"a tab in a text": job + "  decrypt: |\n    if true; then\n    \tcat\n    fi\n",
		"a long file":     strings.Repeat("# comment\n", maxKept/9) + job,
	} {
		c, err := loadWithJob(t, text)
		NewWithT(t).Expect(err).NotTo(HaveOccurred(), name)
		NewWithT(t).Expect(c.Job).To(And(HaveField("Timer", "nightly.timer"), HaveField("Files", ConsistOf("/srv"))), name)
	}
}

func TestWrongSettingsNameTheirOwnLine(t *testing.T) {
	for text, want := range map[string]string{
		"backup-job:\n  file: [/srv]":                     "cluster.yaml:3: unknown key \"file\"\nhint: did you mean files?",
		"s3:\n  zone: a":                                  "cluster.yaml:3: unknown key \"zone\"\nhint: valid keys here are buckets, region",
		"backup-job:\n  files: /a, /b":                    `cluster.yaml:3: files must be a list; "/a, /b" looks like several values`,
		"backup-job:\n  lines: [1.5]":                     `cluster.yaml:3: lines must be a whole number, got "1.5"`,
		"backup-job: /opt/backup.sh":                      "cluster.yaml:2: backup-job must be a mapping of keys to values",
		"ssh-user: [a]":                                   "cluster.yaml:2: ssh-user must be a single value here",
		"'backup-job':":                                   "cluster.yaml:2: backup-job requires exactly one of",
		"ssh-port: ops\nssh-user: ops":                    `cluster.yaml:2: "ops" is not a port`,
		"units:\n- a\n- b.timer\npasswords: {c: b.timer}": `cluster.yaml:4: "b.timer" is not the name of a service`,
		"hosts: {}":                                       `cluster.yaml: line 2 repeats the key "hosts" of line 1`,
	} {
		_, err := loadWithJob(t, text)
		NewWithT(t).Expect(err).To(MatchError(ContainSubstring(want)), text)
	}
}

// loadWithLink loads a cluster that has one link. Beside the cluster lies the directory "outside".
func loadWithLink(t *testing.T, name, target string) (*Cluster, error) {
	t.Chdir(t.TempDir())
	write(t, unit("ExecStart=etcd")+"-- n1/usr/lib/a --\n-- ../outside/etc/file --\nssh-user: linked\n")
	name = filepath.Join("c", name)
	NewWithT(t).Expect(os.MkdirAll(filepath.Dir(name), 0o755)).To(Succeed())
	NewWithT(t).Expect(os.Symlink(target, name)).To(Succeed())
	return Load("c", 0, nil)
}

func TestLinkedSettingsAreRead(t *testing.T) {
	g := NewWithT(t)
	g.Expect(loadWithLink(t, "cluster.yaml", "../outside/etc/file")).To(And(HaveField("SSHUser", "linked"), HaveField("LeftOut", BeEmpty())))
	g.Expect(loadWithLink(t, "cluster.yaml", "gone")).Error().To(MatchError(ContainSubstring("cannot use c/cluster.yaml: a broken or unreadable symlink")))
}

func TestLinksThatAreNotFollowedAreNamed(t *testing.T) {
	for name, target := range map[string]string{
		"n1/etc/default/etcd":                         "../../../../outside/etc/file",
		"n1/etc/systemd/system/etcd.service.d/a.conf": "gone",
		"n1/etc/systemd/system/save.timer":            "/opt/gone/save.timer",
		"n1/opt":                                      "usr",
		"n2/etc":                                      "../n1/etc",
		"n2":                                          "../outside",
		"all":                                         "../outside",
		"workstation/etc":                             "../../outside/etc",
		"Dockerfile":                                  "../outside/etc/file",
	} {
		want := regexp.QuoteMeta("c/"+name) + " is not copied, because it is a (broken or unreadable )?symlink"
		NewWithT(t).Expect(loadWithLink(t, name, target)).To(HaveField("LinkWarning", MatchRegexp(want)), name)
	}
}

func TestLinksThatNoHostNeedsAreLeftOut(t *testing.T) {
	for name, target := range map[string]string{
		"n1/etc/systemd/system/multi-user.target.wants/etcd.service": "/lib/systemd/system/etcd.service",
		"n1/etc/systemd/system/etcd2.service":                        "/lib/systemd/system/etcd.service",
		"n1/etc/systemd/system/masked.service":                       "/dev/null",

		"n1/etc/resolv.conf":       "../run/gone",
		"n1/etc/etcd/member.pem":   "gone",
		"n1/usr/local/bin/etcdctl": "/opt/gone/etcdctl",
		"n1/lib":                   "usr/lib",
		"README.md":                "../outside/etc/file",
	} {
		NewWithT(t).Expect(loadWithLink(t, name, target)).To(And(HaveField("LeftOut", ConsistOf(HaveField("Name", name))), HaveField("LinkWarning", "")), name)
	}
}
