package drill_test

import (
	"errors"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

func TestUnsuitedErrorsKeepTheirReasonAndHint(t *testing.T) {
	scenario := harness.Scenario{Name: "calm", Given: harness.ClusterSpec{Members: 3}, Under: harness.KubernetesTraffic}
	for _, c := range []struct {
		options drill.Options
		why     string
		hinted  bool
	}{
		{drill.Options{Members: 10}, "the number of members must be from 1 to 9, got 10", false},
		{drill.Options{Complication: harness.HostDiskFull}, "the cluster recovers by itself", false},
		{drill.Options{EtcdArgs: []string{"--name=x"}}, "etcd flag --name is set by firedrill and cannot be overridden", true},
	} {
		err := drill.Validate(scenario, c.options)
		if !errors.Is(err, drill.ErrUnsuited) {
			t.Fatalf("got %v, want ErrUnsuited", err)
		}
		_, hinted := errors.AsType[*hint.Error](err)
		if why := drill.WhyUnsuited(err); why != c.why || hinted != c.hinted {
			t.Errorf("got %q (hint: %t), want %q (hint: %t)", why, hinted, c.why, c.hinted)
		}
	}
}
