package debianhosts

import (
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

func TestASetupThatLacksAServerPreventsAPass(t *testing.T) {
	for attempts, want := range map[string]bool{
		"":                                   false,
		"DB-1 \nvault.invalid \n":            true,
		"192.0.2.9 kv.service\n":             true,
		"registry.invalid docker.service\n":  false,
		"DB-1 \nformer.invalid kv.service\n": false,
	} {
		p := providerOf(t, layout.Member{Host: "m1", Hostname: "db-1", Unit: "kv.service", Flags: []string{"initial-cluster=a=http://former.invalid:2380"},
			Files: []layout.File{{Path: "/opt/start", Content: []byte("etcdctl auth enable")}}})
		err := p.recordFailedSetup(t.Context(), &machine{answer: harness.Output{Stdout: attempts}}, true)
		found := p.site.Recorder.Evidence().Limitations
		if got := len(found) > 0 && found[0].PreventsPass; got != want || err != nil {
			t.Errorf("%q: prevents a pass: %v, want %v; error: %v", attempts, got, want, err)
		}
	}
}

func TestAMissingServerOnlyExplainsMissingSetupUnlessAuthenticationIsInDoubt(t *testing.T) {
	for script, mayLackAuth := range map[string]bool{"etcdctl auth enable": false, "curl vault.invalid || true; exec etcd": true} {
		p := providerOf(t, layout.Member{Host: "m1", Hostname: "db-1", Unit: "kv.service", Files: []layout.File{{Path: "/opt/start", Content: []byte(script)}}})
		err := p.recordFailedSetup(t.Context(), &machine{answer: harness.Output{Stdout: "vault.invalid \n"}}, mayLackAuth)
		ev := p.site.Recorder.Evidence()
		if err != nil || len(ev.Limitations) != 1 || ev.Limitations[0].PreventsPass || len(ev.Limitations[0].Terms) == 0 || len(ev.Assumptions) != 1 {
			t.Errorf("%s: got %v, %q and %v, want a limitation with terms that allows a pass, and an assumption", script, ev.Limitations, ev.Assumptions, err)
		}
	}
}

func TestOnlyAnIgnoredCallIsANotification(t *testing.T) {
	for script, want := range map[string]bool{
		"curl http://vault.invalid/started || true":               true,
		"curl http://vault.invalid/started >/dev/null || :":       true,
		"curl http://vault.invalid/setup | sh || true":            false,
		"curl http://vault.invalid/setup >setup || true":          false,
		"curl http://vault.invalid/ready && /opt/setup":           false,
		"curl -so /dev/null http://vault.invalid || true":         true,
		"curl -so /tmp/s http://vault.invalid || true; sh /tmp/s": false,
		"curl -fsSO http://vault.invalid/s || true; sh s":         false,
		"curl -fsSo/tmp/s http://vault.invalid || :; sh /tmp/s":   false,
		"wget http://vault.invalid/s || true; sh s":               false,
		"curl http://vault.invalid && /opt/setup || true":         false,
		"/usr/local/bin/setup || true":                            false,
		"curl http://vault.invalid || true; etcdctl auth enable":  false,
	} {
		m := layout.Member{Files: []layout.File{{Path: "/opt/start", Content: []byte(script)}}}
		if got := onlyNotifies(m, "vault.invalid"); got != want {
			t.Errorf("%s: got %v, want %v", script, got, want)
		}
	}
}

func TestAMissingSecretIsFoundInTheLog(t *testing.T) {
	m := layout.Member{Container: &layout.Container{Name: "kv"}}
	for log, want := range map[string]string{
		"cat: can't open '/run/secrets/root': No such file or directory": "/secrets/root': No such file",
		"cat: /data/member_id: No such file or directory":                "",
	} {
		if got := missingSecretError(t.Context(), &machine{answer: harness.Output{Stdout: log}}, m); got != want {
			t.Errorf("%s: got %q, want %q", log, got, want)
		}
	}
}

func TestAFailedSetupPreventsAPassUnlessItIsOptional(t *testing.T) {
	for _, c := range []struct {
		container   *layout.Container
		answer      string
		wantLimited int
		wantAssumed int
	}{
		{&layout.Container{Name: "kv"}, "cat: /run/secrets/root: No such file or directory", 1, 0},
		{nil, "ExecStartPost={ path=/opt/setup ; pid=9 ; code=exited ; status=7 }", 0, 1},
		{nil, "ExecStartPost={ path=/opt/setup ; pid=9 ; code=exited ; status=0 }", 0, 0},
	} {
		p := providerOf(t, layout.Member{Host: "m1", Unit: "kv.service", Container: c.container})
		err := p.recordFailedSetup(t.Context(), &machine{answer: harness.Output{Stdout: c.answer}}, true)
		if ev := p.site.Recorder.Evidence(); err != nil || len(ev.Limitations) != c.wantLimited || len(ev.Assumptions) != c.wantAssumed {
			t.Errorf("%s: got %v, %q and %v, want %d limitations and %d assumptions", c.answer, ev.Limitations, ev.Assumptions, err, c.wantLimited, c.wantAssumed)
		}
	}
}
