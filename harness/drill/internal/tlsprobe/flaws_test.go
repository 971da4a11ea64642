package tlsprobe

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"math/big"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
)

// selfSigned returns a certificate for the name m1, and its key.
func selfSigned(t *testing.T, left time.Duration, usages ...x509.ExtKeyUsage) (certPEM, keyPEM []byte) {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	template := &x509.Certificate{
		SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: rand.Text()}, DNSNames: []string{"m1"},
		NotBefore: time.Now().Add(-2 * time.Hour), NotAfter: time.Now().Add(left), ExtKeyUsage: usages,
	}
	cert, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	if err != nil {
		t.Fatal(err)
	}
	private, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		t.Fatal(err)
	}
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: cert}), pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: private})
}

func TestCertificateFlaws(t *testing.T) {
	files := map[string][]byte{"empty": nil}
	files["any"], files["any.key"] = selfSigned(t, time.Hour)
	files["old"], _ = selfSigned(t, -time.Hour)
	files["server"], _ = selfSigned(t, time.Hour, x509.ExtKeyUsageServerAuth)
	files["client"], _ = selfSigned(t, time.Hour, x509.ExtKeyUsageClientAuth)
	read := func(path string) ([]byte, bool) {
		file, ok := files[path]
		return file, ok
	}
	const own = "https://m1:2380"
	for job, want := range map[certificateRole]harness.CertificateFlaw{
		{cert: "any", key: "any.key", authority: "any", servedAt: own, presented: true}: "",
		{cert: "elsewhere", presented: true}:                                            "",
		{cert: "server", servedAt: own}:                                                 "",
		{cert: "empty"}:                                                                 harness.FlawUnreadable,
		{cert: "old"}:                                                                   harness.FlawExpired,
		{cert: "server", key: "any.key"}:                                                harness.FlawOtherKey,
		{cert: "server", presented: true}:                                               harness.FlawNoClientAuth,
		{cert: "client", servedAt: own}:                                                 harness.FlawNoServerAuth,
		{cert: "any", servedAt: "https://m2:2380"}:                                      harness.FlawName,
		{cert: "client", authority: "any"}:                                              harness.FlawAuthority,
	} {
		if got, _ := job.flaw(read); got != want {
			t.Errorf("%+v: got the flaw %q, want %q", job, got, want)
		}
	}
}
