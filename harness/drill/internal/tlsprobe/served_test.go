package tlsprobe

import (
	"crypto/x509"
	"strings"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/fixtures/pki"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site/sitetest"
)

func TestClientsRefuseACertificateWithoutTheNameThatTheyDial(t *testing.T) {
	authority, err := pki.New("etcd", time.Now())
	if err != nil {
		t.Fatal(err)
	}
	const advertised, loopback = "https://192.0.2.1:2379", "https://127.0.0.1:2379"
	for _, c := range []struct{ names, listening, missing string }{
		{"192.0.2.1 127.0.0.1", loopback + "," + advertised, ""},
		{"192.0.2.1", advertised, ""},
		{"192.0.2.1", "https://0.0.0.0:2379", ""},
		{"192.0.2.1", loopback + "," + advertised, "127.0.0.1"},
		{"127.0.0.1", loopback + "," + advertised, "192.0.2.1"},
	} {
		pair, err := authority.IssueAs("m1", time.Now(), strings.Fields(c.names)...)
		if err != nil {
			t.Fatal(err)
		}
		served, err := pki.Leaf(pair.CertPEM())
		if err != nil {
			t.Fatal(err)
		}
		clients, err := authority.ClientConfig(pair)
		if err != nil {
			t.Fatal(err)
		}
		got := refusal(&site.Certificates{TLS: clients}, []*x509.Certificate{served}, advertised, c.listening)
		if (got == "") != (c.missing == "") || !strings.HasSuffix(got, c.missing) {
			t.Errorf("a certificate for %s, served at %s: the refusal is %q, want one that ends in %q", c.names, c.listening, got, c.missing)
		}
	}
}

func TestCertificatesAreNotSeenWithoutTheSettings(t *testing.T) {
	s := sitetest.Build(t, 0, sitetest.New("m1"))
	got := NeededCertificates(t.Context(), s.Site, s.Hosts.Present())
	if len(got) != 1 || got[0].Error != "the settings of etcd are not known" {
		t.Errorf("got %+v", got)
	}
}
