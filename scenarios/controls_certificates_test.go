package scenarios

import (
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/fault"
)

// carelessRenewals are mistakes in renewing certificates.
func carelessRenewals() []Control {
	const renew, healthy = "renew the certificates on every node", "wait until every member is healthy"
	// forgetting skips the renewal of one certificate on m3.
	forgetting := func(path string, more ...mistake) harness.Scenario {
		m3 := harness.Hosts("m3")
		return withMistakes(kubeadmCertificatesExpired(), append(more,
			first(harness.Step{Name: "keep a certificate", On: m3, Do: harness.Script("mkdir -p /root/kept && cp " + path + ".* /root/kept")}),
			after(renew, harness.Step{Name: "put it back", On: m3, Do: harness.Script("cp /root/kept/* /etc/kubernetes/pki/etcd")}))...)
	}
	stillValid := kubeadmCertificatesExpired()
	stillValid.Break = []harness.Fault{fault.KillEtcd{Who: harness.Everyone}}
	return []Control{
		{Name: "peer-certificate-forgotten", Summary: "m3's peer certificate is not renewed, and only m1's health is checked",
			Catches: "certificates-valid", Says: ":2380 has expired",
			Scenario: forgetting("/etc/kubernetes/pki/etcd/peer", instead(healthy, harness.Script("{{etcdctl name}} endpoint health")))},
		{Name: "client-certificate-forgotten", Summary: "the cluster serves requests, but etcdctl's client certificate on m3 is not renewed",
			Catches: "certificates-valid", Says: "on m3, the certificate at " + healthcheckClient + ".crt has expired", Containers: true,
			Scenario: forgetting(healthcheckClient)},
		{Name: "expired-clients-let-in", Summary: "client certificate authentication is disabled to avoid renewing the client certificates",
			Catches: "credentials-required", Says: "a client without credentials",
			Scenario: withMistakes(kubeadmCertificatesExpired(), instead("start etcd on every node", harness.Script(
				"cat > /root/etcd.yaml <<'EOF'\n{{manifest name `client-cert-auth=false` `trusted-ca-file=`}}EOF\nmv /root/etcd.yaml "+harness.ManifestPath)))},
		{Name: "certificates-not-expired", Summary: "etcd restarts with valid certificates, so the drill does not test a renewal",
			Catches: "certificates-had-expired", Premise: true, Scenario: stillValid},
	}
}
