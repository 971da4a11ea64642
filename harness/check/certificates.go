package check

import (
	"fmt"
	"slices"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// CertificatesExpired is the precondition of a drill that renews certificates: every member presented an expired certificate.
type CertificatesExpired struct{ none }

// Name returns "certificates-had-expired".
func (CertificatesExpired) Name() string { return "certificates-had-expired" }

// Claim returns the statement that is true if the check passes.
func (CertificatesExpired) Claim() string {
	return "after the fault, every member presented an expired certificate, and requests from a new client failed"
}

// Judge reads the handshakes after the fault.
func (CertificatesExpired) Judge(ev *harness.Evidence) harness.Result {
	return seenOnEach(ev, harness.Everyone, func(host string, _, _ time.Duration) string {
		c, seen := find(ev.CertificatesStruck, func(c harness.Certificate) bool { return c.Host == host && c.Error == "" })
		_, detected := ev.At(harness.Detected)
		switch {
		case !seen:
			return "no certificate of " + host + " was observed after the fault"
		case c.Left >= 0:
			return fmt.Sprintf("%s served a certificate that had not expired, at %s", host, c.Place)
		case !detected:
			return "requests from new clients still succeeded after the fault"
		}
		return ""
	})
}

// CertificatesValid holds when the certificates of the members, and of the clients on their hosts, are still valid
// tomorrow, and the cluster's clients accept the members' certificates.
type CertificatesValid struct{ none }

// Name returns "certificates-valid".
func (CertificatesValid) Name() string { return "certificates-valid" }

// Claim returns the statement that is true if the check passes.
func (CertificatesValid) Claim() string {
	return "every certificate on the hosts is valid for more than a day, and clients accept the members' certificates"
}

// Judge reads the certificates at the end.
func (CertificatesValid) Judge(ev *harness.Evidence) harness.Result {
	const day = 24 * time.Hour
	if len(ev.CertificatesAfter) == 0 {
		return notSeen("the certificates were not inspected")
	}

	var wrong, missing []string
	for _, host := range ev.Hosts {
		if !slices.ContainsFunc(ev.CertificatesAfter, func(c harness.Certificate) bool { return c.Host == host }) {
			missing = append(missing, "the certificates of "+host+" were not inspected")
		}
	}

	least := ev.CertificatesAfter[0].Left
	for _, c := range ev.CertificatesAfter {
		least = min(least, c.Left)
		switch which := fmt.Sprintf("on %s, the certificate at %s", c.Host, c.Place); {
		case c.Error != "":
			missing = append(missing, which+" could not be inspected: "+c.Error)
		case c.Left < 0:
			wrong = append(wrong, which+" has expired")
		case c.Problem != "":
			wrong = append(wrong, which+" cannot be used: "+c.Problem)
		case c.Left <= day:
			wrong = append(wrong, fmt.Sprintf("%s expires again in %s", which, c.Left.Round(time.Second)))
		}
	}
	return conclude(wrong, missing, "the first of %s expires in %s",
		words.Count(len(ev.CertificatesAfter), "certificate"), words.Count(int(least.Round(day)/day), "day"))
}
