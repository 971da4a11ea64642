package drill

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/optional"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

// openRuntime is a runtime without private racks.
type openRuntime struct{ name string }

func (r openRuntime) Name() string { return r.name }

func (openRuntime) Build(context.Context, string) (harness.Rack, error) {
	return struct{ harness.Rack }{}, nil
}

// closedRuntime is a runtime with private racks, and is also such a rack.
type closedRuntime struct {
	openRuntime
	harness.Rack
	exposure error
}

func (r closedRuntime) BuildPrivate(context.Context, string) (optional.PrivateRack, error) {
	return r, nil
}

func (r closedRuntime) Exposure(context.Context) error { return r.exposure }

func (closedRuntime) Close(context.Context, bool) error { return nil }

func TestUserDataIsProtectedOrTheDrillIsRefused(t *testing.T) {
	withTLS := harness.Scenario{Given: harness.ClusterSpec{TLS: harness.TLSFiles{CA: "/ca.crt"}}}
	processes := openRuntime{name: "process"}

	for name, c := range map[string]struct {
		plan    plan
		runtime harness.Runtime
		private bool
		refusal string
	}{
		"containers":                 {runtime: closedRuntime{}, private: true},
		"a runbook on real hosts":    {plan: plan{kind: byRunbook, layout: &layout.Cluster{}}, runtime: closedRuntime{}, private: true},
		"a runbook on this machine":  {plan: plan{kind: byRunbook}, runtime: closedRuntime{}, refusal: "hint: pass --cluster"},
		"a team on this machine":     {plan: plan{kind: byTeam}, runtime: closedRuntime{}, refusal: "hint: pass --cluster"},
		"an engine that is too old":  {runtime: closedRuntime{exposure: errors.New("it is old")}, refusal: "because it is old"},
		"processes":                  {runtime: processes, refusal: "hint: use --runtime container"},
		"pods":                       {runtime: openRuntime{name: "kubernetes"}, refusal: "the kubernetes runtime"},
		"a scenario with TLS":        {plan: plan{scenario: withTLS}, runtime: processes},
		"TLS and a plain gateway":    {plan: plan{scenario: withTLS, args: []string{"listen-client-http-urls=http://0.0.0.0:2381"}}, runtime: processes, refusal: "without a certificate"},
		"a runbook may turn TLS off": {plan: plan{scenario: withTLS, kind: byRunbook}, runtime: processes, refusal: "--cluster"},
	} {
		t.Run(name, func(t *testing.T) {
			d := drill{plan: c.plan, opts: Options{PreloadFrom: "backup.db"}}
			var rack harness.Rack
			err := cmp.Or(d.plan.checkExposure(d.opts), d.plan.checkRuntimeProtects(c.runtime, d.opts))
			if err == nil {
				rack, err = d.guard(c.runtime).Build(t.Context(), "drill")
			}

			if (err == nil) != (c.refusal == "") || !strings.Contains(fmt.Sprint(err), c.refusal) {
				t.Errorf("got the error %v, want a refusal with %q", err, c.refusal)
			}
			if _, private := rack.(optional.PrivateRack); private != c.private {
				t.Errorf("the rack is private: got %v, want %v", private, c.private)
			}
		})
	}
}

func TestKeyRangesOfRolesAreWithheld(t *testing.T) {
	const logins = `"/logins/a\"b".."/logins0"`
	got := withoutKeyRanges([]string{"role:a=read:" + logins, "role:b=read:" + logins, `role:c=read:"/app/".."/app0"`})
	_, first, _ := strings.Cut(got[0], "=")
	if strings.Contains(fmt.Sprint(got), "/") || got[1] != "role:b="+first || got[2] == "role:c="+first {
		t.Errorf("got %q, want no key, and equal placeholders only for equal ranges", got)
	}
}
