package stored

import (
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
)

// The loss is by whoever found it first, the bound by whoever held it against one.
func TestFirstLossGetsThePolicysBound(t *testing.T) {
	a, b := harness.Loss{LostWrites: 1}, harness.Loss{LostWrites: 2, Bound: 5}
	if got := mergeLoss(nil, nil); got != nil {
		t.Errorf("no loss: got %+v, want nil", got)
	}
	if got := mergeLoss(nil, &b); *got != b {
		t.Errorf("only the second loss: got %+v, want %+v", got, b)
	}
	if got := mergeLoss(&a, nil); *got != a {
		t.Errorf("only the first loss: got %+v, want %+v", got, a)
	}
	if got := mergeLoss(&a, &b); *got != (harness.Loss{LostWrites: 1, Bound: 5}) {
		t.Errorf("both losses: got %+v, want 1 lost write and the bound 5", got)
	}
}

func TestNothingIsDrawnForALinearizableHistory(t *testing.T) {
	report := reports.Report{Findings: []harness.Finding{{Check: "linearizable", Verdict: harness.Held}, {Check: "members-are", Verdict: harness.Violated}}}
	if path, err := Draw(t.TempDir(), "", report); path != "" || err != nil {
		t.Errorf("got the picture %q and the error %v, want neither", path, err)
	}
}

func TestSettingsThatWereSeenOnlyOnceHaveNoChanges(t *testing.T) {
	seen := harness.Settings{Members: map[string][]string{"m1": {"pre-vote=false"}}, Auth: []string{"auth=true"}}
	onlyAuth := harness.Settings{Auth: []string{"auth=false"}}
	for _, s := range []harness.SettingsRecord{{Before: seen, After: onlyAuth}, {Before: onlyAuth, After: seen}} {
		if got := changedSettings(&harness.Evidence{Settings: s}); got != nil {
			t.Errorf("%+v: got %+v, want nil", s, got)
		}
	}
}
