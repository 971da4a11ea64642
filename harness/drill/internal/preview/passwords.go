package preview

import (
	"cmp"

	"github.com/etcd-firedrill/firedrill/harness/internal/password"
	"github.com/etcd-firedrill/firedrill/reports"
)

// WarnOfUnmaskable returns a warning if the inputs have a password that a drill cannot mask. Only a dry run shows it, because in
// a drill's published log it would help to guess that password.
func WarnOfUnmaskable(masker *password.Masker) []reports.PlanWarning {
	w := reports.PlanWarning{
		Kind:    "password",
		Problem: "the results show a password wherever it is printed, because it is too common a word to mask. It is in",
		Hint:    "use a random password, or do not publish the results",
	}
	for _, path := range masker.Unmaskable() {
		w.Items = append(w.Items, reports.PlanItem{Name: cmp.Or(path, "a flag, a setting or a variable of the environment")})
	}
	if len(w.Items) == 0 {
		return nil
	}
	return []reports.PlanWarning{w}
}
