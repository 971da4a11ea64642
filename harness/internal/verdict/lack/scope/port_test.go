package scope

import (
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

func TestAPortIsMissingOnlyIfTheDrillNeverServedIt(t *testing.T) {
	node := layout.Member{Host: "m1", Hostname: "db-1", ClientURL: "http://db-1:4001"}
	kubernetes := &layout.Kubernetes{Endpoint: &layout.Endpoint{Host: "api", Port: "6443"}}
	listening := []string{"22", "5432"}
	for name, c := range map[string]struct {
		address, runbook string
		listening        []string
		want             bool
	}{
		"the API server":           {"127.0.0.1:6443", "", listening, true},
		"by a host's name":         {"db-1:8008", "", listening, true},
		"by a host's address":      {"192.0.2.11:8008", "", listening, true},
		"by IPv6":                  {"[::1]:8008", "", listening, true},
		"by localhost":             {"localhost:8008", "", listening, true},
		"served before":            {"db-1:5432", "", listening, false},
		"not observed":             {"db-1:8008", "", nil, false},
		"outside the drill":        {"hooks.invalid:8008", "", listening, false},
		"the member's port":        {"db-1:4001", "", listening, false},
		"etcd's default":           {"db-1:2379", "", listening, false},
		"swapped digits":           {"db-1:2397", "", listening, false},
		"one more digit":           {"db-1:12379", "", listening, false},
		"the load balancer":        {"api:6443", "", listening, false},
		"etcd at its address":      {"api:2379", "", listening, true},
		"a temporary etcd":         {"db-1:8008", "etcd --data-dir /tmp/a &", listening, false},
		"the API server after one": {"db-1:6443", "etcd --data-dir /tmp/a &", listening, true},
	} {
		s := Scope{
			Cluster: &layout.Cluster{Members: []layout.Member{node}, Kubernetes: kubernetes}, Addresses: []string{"192.0.2.11"},
			Calls: CallsIn(c.runbook), Listening: c.listening,
		}
		if _, got := s.Confirm(harness.Sighting{Missing: harness.Lack{Kind: harness.LacksPort, Name: c.address}}); got != c.want {
			t.Errorf("%s: got missing %t, want %t", name, got, c.want)
		}
	}
}

func TestALocalEtcdIsMissingOnlyOnTheWorkstation(t *testing.T) {
	s := Scope{Cluster: &layout.Cluster{Members: []layout.Member{{Host: "m1", ClientURL: "http://m1:4001"}}}}
	for _, address := range []string{"127.0.0.1:2379", "localhost:4001", "[::1]:2381"} {
		for host, want := range map[string]bool{"": true, "m1": false} {
			if _, got := s.Confirm(harness.Sighting{Missing: harness.Lack{Kind: harness.LacksPort, Name: address, Host: host}}); got != want {
				t.Errorf("%s on %q: got missing %t, want %t", address, host, got, want)
			}
		}
	}
}
