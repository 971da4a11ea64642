package drill

import (
	"context"
	"errors"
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

func TestUserDataGetsAPrivateRackOrAWarning(t *testing.T) {
	withTLS := harness.Scenario{Given: harness.ClusterSpec{TLS: harness.TLSFiles{CA: "/ca.crt"}}}
	processes := openRuntime{name: "process"}

	for name, c := range map[string]struct {
		plan    plan
		runtime harness.Runtime
		private bool
		warning string
	}{
		"containers":                 {runtime: closedRuntime{}, private: true},
		"a runbook on real hosts":    {plan: plan{kind: byRunbook, layout: &layout.Cluster{}}, runtime: closedRuntime{}, private: true},
		"a runbook on this machine":  {plan: plan{kind: byRunbook}, runtime: closedRuntime{}, warning: "hint: pass --cluster to run the runbook in system containers"},
		"an engine that is too old":  {runtime: closedRuntime{exposure: errors.New("it is old")}, private: true, warning: "because it is old"},
		"processes":                  {runtime: processes, warning: "hint: use --runtime container"},
		"pods":                       {runtime: openRuntime{name: "kubernetes"}, warning: "other Pods"},
		"a scenario with TLS":        {plan: plan{scenario: withTLS}, runtime: processes},
		"TLS and a plain gateway":    {plan: plan{scenario: withTLS, args: []string{"listen-client-http-urls=http://0.0.0.0:2381"}}, runtime: processes, warning: "without a certificate"},
		"a runbook may turn TLS off": {plan: plan{scenario: withTLS, kind: byRunbook}, runtime: processes, warning: "--cluster"},
	} {
		t.Run(name, func(t *testing.T) {
			warning := ""
			d := drill{plan: c.plan, opts: Options{PreloadFrom: "backup.db", Warn: func(text string) { warning += text }}}

			rack, err := d.guard(c.runtime).Build(t.Context(), "drill")
			if err != nil {
				t.Fatal(err)
			}
			if _, private := rack.(optional.PrivateRack); private != c.private {
				t.Errorf("the rack is private: got %v, want %v", private, c.private)
			}
			if (warning == "") != (c.warning == "") || !strings.Contains(warning, c.warning) {
				t.Errorf("got the warning %q, want one with %q", warning, c.warning)
			}
		})
	}
}
