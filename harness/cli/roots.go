package cli

import (
	"crypto/x509"

	"golang.org/x/crypto/x509roots/fallback/bundle"
)

// bundledRoots returns the public root CAs, for reaching S3 from a machine without a CA store, such as firedrill's container
// image. Importing x509roots/fallback instead would also parse them whenever this binary starts as the agent or as etcd.
func bundledRoots() *x509.CertPool {
	pool := x509.NewCertPool()
	for root := range bundle.Roots() {
		if certificate, err := x509.ParseCertificate(root.Certificate); err == nil {
			pool.AddCertWithConstraint(certificate, root.Constraint)
		}
	}
	return pool
}
