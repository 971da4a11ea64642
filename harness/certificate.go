package harness

import "time"

// Certificate is one that a member served in a handshake, or that a client on its host has in a file.
type Certificate struct {
	Host    string        `json:"host"`
	Place   string        `json:"place"`             // the URL of the port, or the path of the file
	Left    time.Duration `json:"left_ns"`           // from the look until it expires; negative: it has expired
	Problem string        `json:"problem,omitempty"` // why it is of no use, whatever its dates
	Error   string        `json:"error,omitempty"`   // why it was not seen
}

// FlawedCertificate is a certificate's file on a host that cannot do its job.
type FlawedCertificate struct {
	Host string          `json:"host"`
	Path string          `json:"path"`
	Use  CertificateUse  `json:"use"`
	Flaw CertificateFlaw `json:"flaw"`
	// Other is the name that it lacks, the authority's file, or the key's file.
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
