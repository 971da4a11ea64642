package debianhosts

import (
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

func TestASetupThatLacksAServerOrASecretPreventsAPass(t *testing.T) {
	for line, want := range map[string]bool{
		"curl: (6) Could not resolve host: vault.invalid":                                 true,
		"curl: (28) Resolving timed out after 2000 milliseconds":                          true,
		"wget: bad address 'vault.invalid'":                                               true,
		`Get "https://vault.invalid/?token=made-up": dial tcp: lookup vault.invalid`:      true,
		"cat: can't open '/run/secrets/root': No such file or directory":                  true,
		"cat: /data/member_id: No such file or directory":                                 false,
		"curl: (7) Failed to connect to etcd port 2379 after 0 ms":                        false,
		"ping: bad address 'db-1'":                                                        false,
		`{"level":"warn","error":"dial tcp: lookup peer.invalid"}`:                        false,
		"2027-03-01 03:00:00.000000 W | rafthttp: health check failed: no route to host":  false,
		"2027-03-01T03:00:00.000Z\twarn\trafthttp/probing_status.go:68\tno route to host": false,
	} {
		p := providerOf(t, layout.Member{Host: "m1", Hostname: "db-1", Container: &layout.Container{Name: "kv"}})
		p.recordFailedSetup(t.Context(), &machine{answer: harness.Output{Stdout: "starting\n" + line + "\nready\n"}})
		found := p.site.Recorder.Evidence().Limitations
		if got := len(found) > 0 && found[0].PreventsPass; got != want {
			t.Errorf("%s: prevents a pass: %v, want %v", line, got, want)
		} else if got && strings.Contains(found[0].Reason, "made-up") {
			t.Errorf("the reason has the token: %s", found[0].Reason)
		}
	}
}
