package firstboot

import (
	"encoding/pem"
	"fmt"
	"path"
	"slices"
	"sync"
	"time"

	"github.com/etcd-firedrill/firedrill/fixtures/pki"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

// dummyAuthority is each certificate and each key among the dummies. So all nodes have the same, and openssl accepts them.
var dummyAuthority = sync.OnceValues(func() (*pki.Authority, error) { return pki.New("kubernetes", time.Now()) })

const dummyKubeconfig = `apiVersion: v1
kind: Config
clusters:
- name: kubernetes
  cluster:
    certificate-authority: /etc/kubernetes/pki/ca.crt
    server: https://%s:6443
contexts:
- name: dummy
  context:
    cluster: kubernetes
current-context: dummy
`

const dummyKubeletConfig = `apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
staticPodPath: /etc/kubernetes/manifests
`

const dummyEncryptionConfig = `apiVersion: apiserver.config.k8s.io/v1
kind: EncryptionConfiguration
resources:
- resources: [secrets]
  providers:
  - identity: {}
`

// dummies returns the usual files of a control plane that a simulated node would otherwise lack.
func dummies(m layout.Member) (files []layout.File, err error) {
	names := layout.DummyFiles(m)
	if len(names) == 0 {
		return nil, nil
	}
	authority, err := dummyAuthority()
	if err != nil {
		return nil, fmt.Errorf("create a dummy certificate for %s: %w", m.Hostname, err)
	}
	cert, err := pki.Leaf(authority.CertPEM())
	if err != nil {
		return nil, fmt.Errorf("read the dummy certificate for %s: %w", m.Hostname, err)
	}

	byExtension := map[string]layout.File{
		".crt":  {Mode: 0o644, Content: authority.CertPEM()},
		".key":  {Mode: 0o600, Content: authority.KeyPEM()},
		".pem":  {Mode: 0o600, Content: slices.Concat(authority.CertPEM(), authority.KeyPEM())},
		".pub":  {Mode: 0o600, Content: pem.EncodeToMemory(&pem.Block{Type: "PUBLIC KEY", Bytes: cert.RawSubjectPublicKeyInfo})},
		".conf": {Mode: 0o600, Content: fmt.Appendf(nil, dummyKubeconfig, m.Hostname)},
		".yaml": {Mode: 0o644, Content: []byte(dummyKubeletConfig)},
		".env":  {Mode: 0o644, Content: []byte("KUBELET_KUBEADM_ARGS=\"\"\n")},
	}
	for _, name := range names {
		f := byExtension[path.Ext(name)]
		if name == layout.EncryptionConfig(m) {
			f = layout.File{Mode: 0o600, Content: []byte(dummyEncryptionConfig)}
		}
		f.Path = name
		files = append(files, f)
	}
	return files, nil
}
