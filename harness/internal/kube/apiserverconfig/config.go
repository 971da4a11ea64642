package apiserverconfig

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"strings"
)

// Files returns the files that Flags names: an administrator's token, and a key that signs service accounts' tokens.
func Files(token string) (map[string][]byte, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, err
	}
	der, err := x509.MarshalECPrivateKey(key)
	return map[string][]byte{
		"tokens.csv":          []byte(token + ",admin,admin,system:masters\n"),
		"serviceaccounts.key": pem.EncodeToMemory(&pem.Block{Type: "EC PRIVATE KEY", Bytes: der}),
	}, err
}

// Flags returns the flags of an API server on a port of 127.0.0.1. Paths are relative to the directory that it runs in.
func Flags(port int, etcd []string, etcdTLS bool) []string {
	scheme := "http://"
	flags := []string{}
	if etcdTLS {
		scheme = "https://"
		flags = []string{"--etcd-cafile=etcd-ca.crt", "--etcd-certfile=etcd.crt", "--etcd-keyfile=etcd.key"}
	}
	return append(flags, "--etcd-servers="+scheme+strings.Join(etcd, ","+scheme),
		"--bind-address=127.0.0.1", fmt.Sprint("--secure-port=", port), "--cert-dir=certificates",
		"--token-auth-file=tokens.csv", "--authorization-mode=RBAC",
		// A restored snapshot brings its own role bindings, and these may grant anything to anonymous users.
		"--anonymous-auth=false",
		"--service-cluster-ip-range=10.96.0.0/24", "--service-account-issuer=https://kubernetes.default.svc",
		"--service-account-signing-key-file=serviceaccounts.key", "--service-account-key-file=serviceaccounts.key",
		// The API server must contact only etcd, and not other API servers, kubelets or DNS servers.
		"--endpoint-reconciler-type=none", "--advertise-address=127.0.0.1", "--kubelet-preferred-address-types=InternalIP")
}

// Kubeconfig returns the administrator's kubeconfig.
func Kubeconfig(port int, token string) []byte {
	return fmt.Appendf(nil, `apiVersion: v1
kind: Config
clusters: [{name: drill, cluster: {server: "https://127.0.0.1:%d", insecure-skip-tls-verify: true}}]
users: [{name: admin, user: {token: %s}}]
contexts: [{name: drill, context: {cluster: drill, user: admin}}]
current-context: drill
`, port, token)
}

// AuditPolicy makes the API server log who deleted which pod.
const AuditPolicy = `apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
rules:
  - level: Metadata
    verbs: [delete]
    resources: [{resources: [pods]}]
  - level: None
`
