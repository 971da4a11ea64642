package scenarios_test

import (
	"errors"
	"path/filepath"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/recovery"
)

func certificateCases() (cases []drillCase) {
	const disaster, valid = "certificates-expired", "certificates-valid"
	for _, c := range []realDrill{
		{name: "renewed", cluster: "systemd", runbook: "renew-certificates.sh"},
		{name: "renewed in static Pods", cluster: "kubeadm", runbook: "kubeadm-renew-certificates.sh", flags: "--on each"},
		{name: "renewed in the user's cluster", cluster: "kubeadm-tls", runbook: "../../runbooks/real/kubeadm-renew-certificates.sh", flags: "--on each"},
		{name: "renewed for a day", cluster: "systemd", runbook: "renew-certificates.sh", flags: "--arg 1", catches: valid, detail: "expires again in 23h"},
		{name: "new authority", cluster: "systemd", runbook: "new-authority.sh", catches: valid, detail: `from a new authority, "etcd-ca-2"`},
		{name: "API server's certificate forgotten", cluster: "kubeadm", runbook: "kubeadm-renew-certificates.sh",
			flags: "--on each --arg etcd/server --arg etcd/peer --arg etcd/healthcheck-client", catches: valid, detail: "apiserver-etcd-client.crt has expired"},
	} {
		c.scenario = disaster
		cases = append(cases, c.asCase())
	}
	return append(cases, byTeam(disaster, sampleRunbook("kubeadm-renew.sh")))
}

func TestCertificatesExpireOnlyInAClusterWithTLS(t *testing.T) {
	s := named("certificates-expired")
	s.Recover = recovery.Runbook{Path: realRunbook("do-nothing.sh")}
	own := func(name string) string { return filepath.Join(fixtures, "clusters", name) }
	for _, o := range []drill.Options{{Members: 1, AllowUnsafeRunbook: true}, {Cluster: "systemd", Members: 1}, {Cluster: "kubeadm", Members: 5}, {Cluster: own("tls")}} {
		if err := drill.Validate(s, o); err != nil {
			t.Errorf("%d members on %q: %v", o.Members, o.Cluster, err)
		}
	}
	if err := drill.Validate(s, drill.Options{Cluster: own("config-file")}); !errors.Is(err, drill.ErrUnsuited) || !strings.Contains(err.Error(), "it needs TLS") {
		t.Errorf("without TLS: %v, want a refusal", err)
	}
}
