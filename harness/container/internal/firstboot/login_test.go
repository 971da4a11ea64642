package firstboot

import (
	"testing"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

func TestAHostAcceptsTheLoginOfTheStarterRunbooks(t *testing.T) {
	g := NewWithT(t)
	m := layout.Member{Host: "m1", Hostname: "db-1", Login: layout.Login{User: "ops", Port: 2201}, System: layout.System{Users: []string{}}}
	setup, err := Setup(m, []layout.Member{m}, SSH{User: "ann.lee@corp.example", Port: 22})
	g.Expect(err).NotTo(HaveOccurred())

	files := map[string]string{}
	for _, f := range setup.Files {
		files[f.Path] = string(f.Content)
	}
	g.Expect(files["/etc/ssh/sshd_config.d/00-firedrill.conf"]).To(HavePrefix("Port 22\nPort 2201\n"))
	g.Expect(files["/etc/ssh/ssh_known_hosts"]).To(ContainSubstring(",db-1,[db-1]:2201,"))
	g.Expect(files["/etc/sudoers.d/firedrill-user"]).To(MatchRegexp(`^"ann.lee@corp.example" ALL.*\n"ops" ALL`))
	g.Expect(setup.Args[0]).To(Equal("ann.lee@corp.example ops"))
	g.Expect(setup.Script).NotTo(ContainSubstring(call("remove_user", "ops")))
}
