package layout

import (
	"testing"

	. "github.com/onsi/gomega"
)

// loadEndpoint reads a node with kube-vip, whose cluster.yaml has a control-plane endpoint.
func loadEndpoint(t *testing.T, v Variant, value string) (*Cluster, error) {
	t.Helper()
	if _, err := loadNode(t, "{name: vip, image: example.org/kube-vip}"); err != nil {
		t.Fatal(err)
	}
	write(t, "-- cluster.yaml --\ncontrol-plane-endpoint: "+value)
	return v.Load("c", 0, nil)
}

func TestTheWorkstationServesTheControlPlaneEndpoint(t *testing.T) {
	g := NewWithT(t)
	for value, want := range map[string]Endpoint{
		"192.0.2.100":          {"192.0.2.100", "6443", true},
		"API.example.org:8443": {"api.example.org", "8443", true},
	} {
		c, err := loadEndpoint(t, Variant{Nodes: true}, value)
		g.Expect(err).NotTo(HaveOccurred())
		g.Expect(c.Endpoint()).To(Equal(&want))
		g.Expect(c.Serves(want.Host)).To(BeTrue(), value)

		c, err = loadEndpoint(t, Variant{}, value)
		g.Expect(err).NotTo(HaveOccurred())
		g.Expect(c.Serves(want.Host)).To(BeFalse(), "%s without Kubernetes", value)
	}
}

func TestANewMachineDoesNotTakeTheVirtualAddress(t *testing.T) {
	g := NewWithT(t)
	c, err := loadEndpoint(t, Variant{Nodes: true}, "192.0.2.12")
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(c.freeAddressAfter(c.Members[0].Address).String()).To(Equal("192.0.2.13"))
}

func TestAnUnusableControlPlaneEndpointIsRefused(t *testing.T) {
	const invalid = "is not a host name or an IPv4 address"
	for value, want := range map[string]string{
		"https://api.example.org":       invalid,
		"api:70000":                     invalid,
		"api_1":                         invalid,
		"192.0.2.300":                   invalid,
		"127.0.0.1":                     invalid,
		"192.0.2.11":                    "a host has that name or address",
		"localhost:8443":                "a host has that name or address",
		"api:443\ns3: {buckets: [kv1]}": "S3 server listens there",
	} {
		NewWithT(t).Expect(loadEndpoint(t, Variant{Nodes: true}, value)).Error().
			To(MatchError(And(ContainSubstring("cluster.yaml:1"), ContainSubstring(want))), value)
	}
}
