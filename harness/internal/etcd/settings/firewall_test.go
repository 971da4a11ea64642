package settings

import (
	"fmt"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
)

// filter returns a host whose chain INPUT has these lines. Its chain FENCE rejects clients.
func filter(lines string) harness.HostSettings {
	const ruleset = `table ip filter {
	set blocked {
		type ipv4_addr
	}

	chain FENCE {
		tcp dport 2379 counter reject with tcp reset
	}

	chain INPUT {
		type filter hook input priority filter; policy %s
	}
}`
	return harness.HostSettings{Firewall: OfFirewall(fmt.Sprintf(ruleset, lines))}
}

func TestChangesOfTheFirewall(t *testing.T) {
	const open, fenced = "accept;", "accept;\ntcp dport 2379 counter drop"
	for name, c := range map[string]struct{ before, after, expected, want string }{
		"a rule is left":         {open, fenced, "", "still blocks"},
		"a policy is left":       {open, "drop;", "", "still blocks"},
		"a jump is left":         {open, "accept;\ncounter jump FENCE", "", "still blocks"},
		"a rule is flushed":      {fenced, open, "", "no longer protects"},
		"a filter is opened":     {"drop;", "drop;\ncounter accept", "", "more traffic"},
		"ssh is shut out":        {"drop;\ntcp dport 22 accept", "drop;", "", "may now be blocked"},
		"a rule stays":           {fenced, "accept;\ntcp dport 2379 counter packets 1 bytes 60 drop", "", unchanged},
		"a rule accepts":         {open, "accept;\naccept comment \"do not drop this\"", "", harmless},
		"the change is intended": {open, fenced, "firewall", harmless},
	} {
		if got := judge(onHost(filter(c.before), filter(c.after)), c.expected); !strings.Contains(got, c.want) {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
	if rules := filter(open).Firewall; rules != nil {
		t.Errorf("got %q, want no rule of a chain that no packet reaches", rules)
	}
}
