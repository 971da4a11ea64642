package diagnosis

import (
	"cmp"
	"fmt"
	"path"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
)

// The calls that issue certificates.
var (
	certifies = does(harness.ActionCertify)
	signs     = all(certifies, either(has("-CA", "-signkey", "-x509"), runs("ca", "gencert", "sign", "host certify", "certs renew")))
	makesKey  = all(certifies, either(has("-genkey", "-newkey"), runs("genrsa", "genpkey", "genkey")))
	setsUsage = mentions("extendedKeyUsage")
	setsNames = mentions("subjectAltName")
)

// issuer returns the line to blame for a flawed certificate. part matches the calls that set the flawed property. If exactly
// one runbook line matches, issuer returns it; otherwise it returns the line that created the file.
func (d *drill) issuer(host, file string, part test) *line {
	parts := lists.Filter(d.on(host), all(part, not(certifies)))
	if parts == nil {
		parts = lists.Filter(d.on(host), part)
	}
	if len(lists.Distinct(parts, func(l *line) string { return l.Place })) == 1 {
		return parts[0]
	}
	return d.lineOf(d.effectOn(host, file, harness.ChangeModified, harness.ChangeCreated), all(signs, mentions(path.Base(file))), signs)
}

func certificateFlawed(d *drill) *mistake {
	flawed := lists.Filter(d.FlawedCertificates, func(c harness.FlawedCertificate) bool {
		return d.Procedure.Completed || d.lastStart(c.Host, asked) != nil || d.effect(c.Host, harness.ObjectCertificate) != nil || c.Flaw == harness.FlawExpired
	})
	if flawed == nil {
		return nil
	}
	// Prefer a flaw that the recovery introduced to an expiry that it failed to fix.
	c := *cmp.Or(lists.Find(flawed, func(c harness.FlawedCertificate) bool { return c.Flaw != harness.FlawExpired }), &flawed[0])
	alike := lists.Filter(flawed, func(o harness.FlawedCertificate) bool { return o.Flaw == c.Flaw })
	files := lists.Distinct(lists.Filter(alike, func(o harness.FlawedCertificate) bool { return o.Host == c.Host }), func(o harness.FlawedCertificate) string { return path.Base(o.Path) })
	which := fmt.Sprintf("%s on %s", words.And(files), c.Host)
	switch c.Flaw {
	case harness.FlawExpired:
		return &mistake{text: fmt.Sprintf("The recovery did not renew the expired %s.", which), remedy: "Renew the server, peer and client certificates on every host, at the paths that etcd and its clients read."}
	case harness.FlawNoClientAuth:
		return &mistake{
			fmt.Sprintf("The key usage clientAuth is missing from %s, so etcd refuses connections that present the certificate.", which),
			"Issue client and peer certificates with clientAuth in extendedKeyUsage.", d.issuer(c.Host, c.Path, setsUsage),
		}
	case harness.FlawNoServerAuth:
		return &mistake{
			fmt.Sprintf("The key usage serverAuth is missing from %s, so connections to the member fail.", which),
			"Issue server and peer certificates with serverAuth in extendedKeyUsage.", d.issuer(c.Host, c.Path, setsUsage),
		}
	case harness.FlawName:
		return &mistake{fmt.Sprintf("The subjectAltName of %s lacks %s, so connections to that name fail.", which, c.Other), "Issue certificates with every name and address of the member's URLs.", d.issuer(c.Host, c.Path, setsNames)}
	case harness.FlawAuthority:
		return &mistake{
			fmt.Sprintf("The trusted CA, %s, did not sign %s.", c.Other, which), "Sign the certificates with the CA that the members and clients trust.",
			d.issuer(c.Host, c.Path, signs),
		}
	case harness.FlawOtherKey:
		return &mistake{
			fmt.Sprintf("%s on %s does not match the key %s.", c.Path, c.Host, c.Other), "Install each certificate together with its key.",
			d.issuer(c.Host, c.Path, makesKey),
		}
	}
	return &mistake{
		fmt.Sprintf("%s on %s contains no certificate.", c.Path, c.Host),
		"Write the new certificate to a separate file, and install it only if it was issued successfully.", d.issuer(c.Host, c.Path, signs),
	}
}

// certificateRefused detects unusable or expiring certificates whose files are consistent with each other.
func certificateRefused(d *drill) *mistake {
	const day = 24 * time.Hour
	for _, c := range d.CertificatesAfter {
		l := cmp.Or(d.lineOf(d.effectOn(c.Host, c.Place), signs), d.lineOf(d.effect(c.Host, harness.ObjectCertificate), signs))
		switch {
		case c.Error != "":
		case c.Left < 0:
			return &mistake{text: fmt.Sprintf("%s still has an expired certificate at %s.", c.Host, c.Place), remedy: "Install the new certificate at the path that etcd reads, and restart etcd."}
		case c.Problem != "":
			return &mistake{
				fmt.Sprintf("The certificate of %s at %s cannot be used: %s", c.Host, c.Place, quote(c.Problem)),
				"Issue the certificate from the existing CA, with all of the member's names and addresses.", l,
			}
		case c.Left <= day:
			return &mistake{
				fmt.Sprintf("The new certificate of %s at %s expires again within a day.", c.Host, c.Place),
				"Issue certificates with a longer validity, for example -days 365.", l,
			}
		}
	}
	return nil
}
