package scope

import (
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
)

func TestAVariableIsALackIfTheRunbookExpectsItFromItsCaller(t *testing.T) {
	for name, c := range map[string]struct {
		variable, source string
		want             bool
	}{
		"it sets it":           {"BUCKET", "BUCKET=a", false},
		"it misspells it":      {"BUKCET", "BUCKET=a", false},
		"it sets another":      {"BUCKET", "REGION=a", true},
		"it gives a default":   {"BUCKET", "BUCKET=${BUCKET:-}", true},
		"it exports it":        {"BUCKET", "export BUCKET", true},
		"it prints an example": {"BUCKET", "echo BUCKET=a", true},
		"it sets it on a host": {"BUCKET", "ssh m1 export BUCKET=a", true},
		"bash sets it":         {"EUID", "", false},
		"bash sets its family": {"BASH_SOURCE", "", false},
	} {
		if got := confirms(Scope{Calls: CallsIn(c.source)}, harness.Lack{Kind: harness.LacksVariable, Name: c.variable}); got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}
