//go:build linux

package preview_test

import (
	"os"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness/container"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/preview"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook"
)

func TestCtrInAJinjaBranchGetsAWarning(t *testing.T) {
	withoutEngine(t)
	enter(t, `-- book/run.yml --
- hosts: etcd
  become: true
  tasks:
    - shell: >
        {% if ansible_os_family == 'Debian' %}
        ctr -n k8s.io images ls
        {% endif %}
    - command: crictl pull registry.k8s.io/etcd
`)
	c, err := layout.Load("kubeadm", 3, nil)
	must(t, err)
	rb, err := runbook.Load("book/run.yml", c, runbook.Options{})
	must(t, err)
	container.Options{}.Inspect(t.Context(), c, func(found realhost.Images) {
		NewWithT(t).Expect(preview.Review(t.Context(), c, rb, found).Warnings).To(ConsistOf(And(
			HaveField("Items", ConsistOf(HaveField("Name", "ctr"))), HaveField("Hint", ContainSubstring("--kubernetes")),
		)))
	})
}

func TestJinjaStatementsHideNoCommand(t *testing.T) {
	withoutEngine(t)
	const lzop, pigz = "the hosts lack lzop: run.yml:3\n", "the hosts lack pigz: run.yml:3\n"
	for command, want := range map[string]string{
		"{% if a %}lzop a{% elif b %}{% else %}pigz a{% endif %}":        lzop + pigz,
		"{%- set n = 1 -%} {% for f in all %}lzop {{ f }}; {% endfor %}": lzop,
		"{% if a %}sudo {% endif %}lzop a":                               lzop,
		"{% if a %}lzop {% if b %}x{% else %}y{% endif %}{% endif %}":    lzop,
		"echo {% if a %}lzop{% else %}pigz{% endif %}":                   "",
	} {
		enter(t, "-- book/run.yml --\n- hosts: etcd\n  tasks:\n    - shell: '"+command+"'\n")
		NewWithT(t).Expect(warnings(t, container.Options{}, "systemd", "book/run.yml", runbook.Options{})).To(Equal(want), command)
	}
}

func TestOnlyAUtilityThatTheNodesLackGetsAWarning(t *testing.T) {
	withoutEngine(t)
	enter(t, `-- book/run.sh --
unzip a.zip
ssh m1.corp.example 'unzstd a.zst; unzip a.zip'
`)
	must(t, os.WriteFile("cluster/cluster.yaml", []byte("system: {utilities: [zstd]}"), 0o600))
	got := warnings(t, container.Options{}, "./cluster", "book/run.sh", runbook.Options{})
	NewWithT(t).Expect(got).To(Equal("the hosts lack unzip: run.sh:2\n"))
}
