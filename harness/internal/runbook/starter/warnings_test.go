package starter

import (
	"testing"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

// warningsWith returns the warnings of restore.sh for a built-in cluster whose member m2 was changed.
func warningsWith(g Gomega, builtin string, change func(*layout.Member)) []string {
	cluster, err := layout.Load(builtin, 0, nil)
	g.Expect(err).NotTo(HaveOccurred())
	change(&cluster.Members[1])
	s, err := newSite(cluster, restoreFile)
	g.Expect(err).NotTo(HaveOccurred())
	return s.Warnings
}

func TestWarningsNameWhatANodeLacks(t *testing.T) {
	g := NewWithT(t)
	for want, system := range map[string]layout.System{
		"cannot run on m2, .* asks for a password.*NOPASSWD": {Sudo: layout.SudoPassword},
		"cannot run on m2, .* sudo refuses":                  {Sudo: layout.SudoDenied},
		"cannot run on m2, .* sudo is not installed":         {Sudo: layout.SudoMissing},
		"cannot run on m2, .* flock is missing":              {Missing: []string{"flock"}},
		"^crictl is missing on m2,":                          {Missing: []string{"crictl"}},
		"^ctr is missing on m2,":                             {Missing: []string{"ctr"}},
	} {
		warnings := warningsWith(g, "kubeadm", func(m *layout.Member) { m.System = system })
		g.Expect(warnings).To(ContainElement(MatchRegexp(want)))
	}
	g.Expect(warningsWith(g, "systemd", func(m *layout.Member) { m.System.Sudo = layout.SudoPasswordless })).To(BeEmpty())
}
