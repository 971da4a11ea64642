package diagnosis

import (
	"testing"

	"github.com/etcd-firedrill/firedrill/reports/internal/checkdoc"
)

func TestOnlyKnownChecksRuleOutACause(t *testing.T) {
	for _, c := range checkdoc.Causes() {
		for _, check := range c.RuledOutBy {
			if _, known := checkdoc.Find(check); !known {
				t.Errorf("%s is ruled out by %s, which is not a check", c.ID, check)
			}
		}
	}
}
