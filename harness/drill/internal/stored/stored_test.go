package stored

import (
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
)

// The loss is by whoever found it first, the bound by whoever held it against one.
func TestFirstLossGetsThePolicysBound(t *testing.T) {
	a, b := harness.Loss{LostWrites: 1}, harness.Loss{LostWrites: 2, Bound: 5}
	if got := lossOf(nil, nil); got != nil {
		t.Errorf("%+v", got)
	}
	if got := lossOf(nil, &b); *got != b {
		t.Errorf("%+v", got)
	}
	if got := lossOf(&a, nil); *got != a {
		t.Errorf("%+v", got)
	}
	if got := lossOf(&a, &b); *got != (harness.Loss{LostWrites: 1, Bound: 5}) {
		t.Errorf("%+v", got)
	}
}
