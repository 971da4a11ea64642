package harness

import "time"

// Certificate describes a certificate that a member presented in a TLS handshake, or a client certificate file on a member's
// host.
type Certificate struct {
	Host    string        `json:"host"`
	Place   string        `json:"place"`             // the URL of the port, or the path of the file
	Left    time.Duration `json:"left_ns"`           // remaining validity when inspected; negative if expired
	Problem string        `json:"problem,omitempty"` // why the certificate is unusable, apart from its expiry
	Error   string        `json:"error,omitempty"`   // why the certificate could not be inspected
}

// FlawedCertificate describes a certificate file on a host that is not valid for its intended use.
type FlawedCertificate struct {
	Host string          `json:"host"`
	Path string          `json:"path"`
	Use  CertificateUse  `json:"use"`
	Flaw CertificateFlaw `json:"flaw"`
	// Other depends on Flaw: it is the name that the certificate lacks, the path of the CA file, or the path of the key file.
	Other string `json:"other,omitempty"`
}

// CertificateUse names the party that presents a certificate.
type CertificateUse string

// The uses of certificates.
const (
	ServerCertificate CertificateUse = "server"
	PeerCertificate   CertificateUse = "peer"
	ClientCertificate CertificateUse = "client"
)

// CertificateFlaw says why a certificate is refused.
type CertificateFlaw string

// The flaws of certificates.
const (
	FlawUnreadable   CertificateFlaw = "unreadable" // the file holds no certificate
	FlawExpired      CertificateFlaw = "expired"
	FlawOtherKey     CertificateFlaw = "other-key"
	FlawAuthority    CertificateFlaw = "other-authority"
	FlawNoClientAuth CertificateFlaw = "no-client-auth"
	FlawNoServerAuth CertificateFlaw = "no-server-auth"
	FlawName         CertificateFlaw = "other-name"
)
