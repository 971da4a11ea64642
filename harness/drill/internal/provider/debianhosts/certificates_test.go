package debianhosts

import (
	"context"
	"crypto/tls"
	"slices"
	"strings"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

func TestAnApplicationsCertificateIsLikeTheRealOne(t *testing.T) {
	p := providerOf(t, layout.Member{
		Host: "m1", Hostname: "db-1", ClientURL: "https://db-1:2379", TLS: harness.TLSFiles{CA: "/ca", Cert: "/server", Key: "/server.key"},
		Certificates: []layout.Certificate{
			{CA: "/app-ca", Cert: "/nameless", Key: "/nameless.key"},
			{Cert: "/named", Key: "/named.key", CommonName: "shop", Private: true},
			{Cert: "/refused", Key: "/refused.key", Refused: true},
		},
	})
	h := &machine{files: map[string][]byte{}}
	g := NewWithT(t)
	g.Expect(p.Certify(t.Context(), h)).To(Succeed())

	for file, want := range map[string]string{"/server": "db-1", "/nameless": "", "/named": "shop", "/refused": ""} {
		pair, err := tls.X509KeyPair(h.files[file], h.files[file+".key"])
		g.Expect(err).NotTo(HaveOccurred(), file)
		g.Expect(pair.Leaf.Subject.CommonName).To(Equal(want), file)
		isTrusted := pair.Leaf.Issuer.CommonName == "etcd of test"
		g.Expect(isTrusted).To(Equal(file != "/refused"), file)
	}
	g.Expect(h.files["/app-ca"]).To(Equal(h.files["/ca"]))
	g.Expect(h.private).To(ContainElements("/server.key", "/named.key"))
	g.Expect(h.private).NotTo(ContainElement("/nameless.key"))
}

func TestAPrivateKeyBelongsToItsUser(t *testing.T) {
	patroni := layout.Member{
		Services: []layout.Service{{Unit: "patroni.service"}}, Certificates: []layout.Certificate{{Cert: "/app", Key: "/app.key"}},
		Files: []layout.File{{Path: "/etc/patroni/config.yml", Content: []byte("{scope: s, name: a, etcd3: {host: kv, cert: /app, key: /app.key}}")}},
	}
	readable := patroni
	readable.Readable = []string{"/app.key"}
	listed := func(m layout.Member) layout.Member {
		m.OperatorKeys = []string{"/app.key"}
		return m
	}
	owned := layout.Member{Job: &layout.HostJob{Users: []string{"backup"}}, Certificates: []layout.Certificate{{Cert: "/app", Key: "/app.key", Owner: "ops"}}}
	jobOf := func(users ...string) layout.Member {
		return layout.Member{Job: &layout.HostJob{Users: users}, Certificates: []layout.Certificate{{Cert: "/app", Key: "/app.key", Private: true}}}
	}

	for name, c := range map[string]struct {
		host      layout.Member
		isPrivate bool
		script    string
	}{
		"Patroni's":               {patroni, true, "chmod g+r /app.key && chown -- postgres /app.key"},
		"Patroni's, but readable": {readable, false, ""},
		"Patroni's, and listed":   {listed(patroni), true, "chmod g+r /app.key && chown -- postgres /app.key"},
		"a job's, and listed":     {listed(jobOf("backup")), true, "chmod g+r /app.key && chown -- backup /app.key"},
		"not for the job's user":  {listed(owned), true, "chmod g+r /app.key && chown -- ops /app.key"},
		"a job's":                 {jobOf("root", "backup", "backup"), true, "chmod g+r /app.key && chown -- backup /app.key"},
		"a job's with two users":  {jobOf("backup", "upload"), true, "chmod a+r /app.key"},
		"root's":                  {jobOf("root"), true, ""},
		"not the ssh user's":      {jobOf("ops"), true, ""},
	} {
		t.Run(name, func(t *testing.T) {
			g := NewWithT(t)
			c.host.Host, c.host.Hostname = "m1", "db-1"
			p := providerOf(t, c.host)
			p.layout.SSHUser = "ops"

			for _, issue := range []func(context.Context, harness.Host) error{p.Certify, p.issueToOther} {
				h := &machine{files: map[string][]byte{}}
				g.Expect(issue(t.Context(), h)).To(Succeed())
				g.Expect(slices.Contains(h.private, "/app.key")).To(Equal(c.isPrivate))
				if c.script == "" {
					g.Expect(h.scripts).NotTo(ContainElement(ContainSubstring("chmod")))
				} else {
					g.Expect(strings.Join(h.scripts, "\n")).To(HaveSuffix(c.script), "it follows the chown for etcd")
				}
			}
		})
	}
}
