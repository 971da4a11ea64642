package kubeobserve

import (
	"testing"

	. "github.com/onsi/gomega"
	"k8s.io/client-go/rest"
)

func TestAKubeconfigOfAHostNamesNothingOnThisMachine(t *testing.T) {
	g := NewWithT(t)
	const clusters = "clusters: [{cluster: {server: 'https://192.0.2.1', certificate-authority: ca.crt, certificate-authority-data: Y2E=}}]\n"
	config, err := ClientConfig([]byte(clusters+"users: [{user: {exec: {command: login}, tokenFile: token, client-key-data: a2V5}}]"), nil)
	g.Expect(err).NotTo(HaveOccurred())
	config.Dial, config.Proxy = nil, nil
	g.Expect(*config).To(Equal(rest.Config{Host: "https://kubernetes", QPS: -1, CAData: []byte("ca"), KeyData: []byte("key")}))
	g.Expect(ClientConfig([]byte(clusters+"users: [{user: {client-key: admin.key}}]"), nil)).Error().To(MatchError(ContainSubstring("no embedded")))
}
