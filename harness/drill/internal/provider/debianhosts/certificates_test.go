package debianhosts

import (
	"crypto/tls"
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
