package layout

import (
	"encoding/base64"
	"os"
	"strings"
	"testing"
	"time"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness/internal/password"
)

// loadCronJob loads a copy of the sample, with pairs of an old and a new text.
func loadCronJob(t *testing.T, edits ...string) (*Cluster, error) {
	g := NewWithT(t)
	dir := t.TempDir()
	g.Expect(os.CopyFS(dir+"/c", os.DirFS(samples+"cronjob"))).To(Succeed())
	t.Chdir(dir)
	for _, name := range []string{"c/cluster.yaml", "c/backup/cronjob.yaml", "c/backup/objects.yaml"} {
		text, err := os.ReadFile(name)
		g.Expect(err).NotTo(HaveOccurred())
		g.Expect(os.WriteFile(name, []byte(strings.NewReplacer(edits...).Replace(string(text))), 0o600)).To(Succeed())
	}
	return Variant{Nodes: true}.Load("c", 0, nil)
}

func TestManifestsGiveTheScheduleAndTheSecrets(t *testing.T) {
	g := NewWithT(t)
	c, err := loadCronJob(t, "AWS_ACCESS_KEY_ID", "COLOUR")
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(c.Job.InKubernetes.Interval).To(Equal(6 * time.Hour))
	g.Expect(c.LeftOut).To(ConsistOf(HaveField("Name", "restore.sh")))
	var masker password.Masker
	c.Job.InKubernetes.Manifests.TeachSecrets(&masker)
	g.Expect(masker.Known("made-up-id bWFkZS11cC1pZA== etcd-backups")).To(Equal("*** *** etcd-backups"))
}

func TestAnExportedManifestSuitsAnotherCluster(t *testing.T) {
	g := NewWithT(t)
	c, err := loadCronJob(t, "etcd-backup, namespace", "etcd-backup, uid: a, namespace", "concurrencyPolicy: Forbid", "suspend: no")
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(c.Job.InKubernetes.Manifests.CronJob.Fields("")).To(And(
		HaveKeyWithValue("metadata", And(Not(HaveKey("uid")), HaveKeyWithValue("labels", BeNil()))), HaveKeyWithValue("spec", HaveKeyWithValue("suspend", false)),
	))
}

func TestScriptOfAContainerHasItsLine(t *testing.T) {
	for command, want := range map[string]int{
		"[/scripts/store.sh]": 7, "[sh, -e, /scripts/store.sh]": 7, "[bash, -eo, pipefail, -c, date]": 30, "[sh, /store.sh]": 0, "[aws, -c, date]": 0,
	} {
		t.Run(command, func(t *testing.T) {
			c, err := loadCronJob(t, "[/scripts/store.sh]", command)
			NewWithT(t).Expect(err).NotTo(HaveOccurred())
			got := 0
			if script := c.Job.InKubernetes.Manifests.Containers()[1].Script; script != nil {
				got = script.Source.LineInFile(2)
			}
			NewWithT(t).Expect(got).To(Equal(want))
		})
	}
}

func TestMistakesInManifestsHaveTheirLines(t *testing.T) {
	key := base64.StdEncoding.EncodeToString([]byte("-----BEGIN PRIVATE KEY-----"))
	for want, edits := range map[string][]string{
		"cluster.yaml:1: there is no manifest in backup":      {"cronjob: backup", "cronjob: ../backup"},
		"cluster.yaml:1: the manifests of backup-job have no": {"kind: CronJob", "kind: Job"},
		`cluster.yaml:1: the CronJob has no volume "disk"`:    {"shelf: /mnt", "disk: /mnt"},
		"requires an absolute directory path":                 {"shelf: /mnt/backups", "shelf: /"},
		"cannot combine `path` or `hosts`":                    {"cronjob: backup", "cronjob: backup\n  hosts: cp-1"},
		"objects.yaml:1: this is a second CronJob":            {"kind: ConfigMap", "kind: CronJob"},
		"cronjob.yaml:1: Kubernetes 1.25":                     {"batch/v1", "batch/v1beta1"},
		"cronjob.yaml:5: the schedule":                        {"0/6 * *", "0 30 2"},
		"use the directory on the node, /mnt/backups":         {"[/mnt/backups", "[/shelf"},
		"that volume is an emptyDir":                          {"shelf: /mnt", "work: /mnt"},
		"helm template":                                       {"Forbid", "{{ .Values.policy }}"},
		"the CronJob has no spec.jobTemplate":                 {" template:", " templates:"},
		`cronjob.yaml:11: no member runs on the node "w-1"`:   {"restartPolicy: Never", "nodeName: w-1"},
		"cronjob.yaml:37: the manifests have no ConfigMap":    {"scripts, namespace: backups", "scripts, namespace: other"},
		"cronjob.yaml:31: the manifests have no Secret":       {"name: bucket, ", "name: pail, "},
		"does not read backup/objects.yaml":                   {"stringData:", "data: {key: " + key + "}\nstringData:"},
		"cronjob.yaml:38: the drill has no storage":           {"shelf: /mnt/backups", ""},
	} {
		t.Run(want, func(t *testing.T) {
			_, err := loadCronJob(t, edits...)
			NewWithT(t).Expect(err).To(MatchError(ContainSubstring(want)))
		})
	}
}
