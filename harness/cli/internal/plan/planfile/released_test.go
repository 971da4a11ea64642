package planfile

import (
	"os"
	"strings"
	"testing"

	. "github.com/onsi/gomega"
)

func TestUpdateLosesNoCallOfTheInstaller(t *testing.T) {
	g := NewWithT(t)
	t.Chdir(t.TempDir())
	dir, err := realPath(".")
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(os.Mkdir(RunbookDir, 0o700)).To(Succeed())
	draft := Draft{
		Runbooks:     []Runbook{{File: "restore.sh"}},
		StarterJob:   &StarterJob{},
		StarterFiles: map[string]string{"facts.bash": "hosts=(m1)\nclient_url=([m1]=https://m1:2379)\nowner=etcd\n"},
	}
	released, err := draft.render("example/released/README.md.tmpl")
	g.Expect(err).NotTo(HaveOccurred())

	for calls, needsBackup := range map[string]bool{
		"": false,
		"install_backup m1 m1\ninstall_backup m4 m4\n": true,
		"install_backup m1 -l etcd -p 23 m1\n":         true,
	} {
		page := strings.Replace(string(released), "\n}\n", "\n}\n"+calls, 1)
		g.Expect(os.WriteFile(readmeFile, []byte(page), 0o600)).To(Succeed())
		u := &Update{dir: &Directory{path: dir}}
		g.Expect(u.planReadme(draft)).To(Succeed())
		g.Expect(u.Renewals).To(ConsistOf(And(HaveField("Conflict", ""), HaveField("MayHaveEdits", needsBackup))), calls)
	}
}
