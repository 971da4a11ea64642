package sections

import (
	"cmp"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/internal/checkdoc"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
)

// hazardSubjects describe each hazard, because its check is named after the good case.
var hazardSubjects = map[string]string{
	"restart-keeps-members": "a restart removes members",
	"revisions-unique":      "revision numbers are reused",
	"watcher-informed":      "watchers silently miss changes",
	"caches-fresh":          "clients keep stale data",
	"lease-terms-kept":      "etcd itself resets the TTL of leases",
	"dead-stay-out":         "lost hosts cause problems if they return",
	"no-split-brain":        "the lost majority serves as a second cluster if it returns",
	"old-tokens-work":       "logged-in clients get no response",
	"pods-undisturbed":      "Kubernetes deletes healthy pods",
	"informers-current":     "Kubernetes clients keep stale data",
	"objects-kept":          "Kubernetes objects are lost or outdated",
	"peer-url-kept":         "a second member cannot join",
	"endpoints-complete":    "client endpoint lists are incomplete",
	"setup-survives-reboot": "your setup does not survive a reboot",

	"backups-spread":         "losing different hosts would destroy all backups",
	"backups-continue":       "backups stop while the cluster is damaged",
	"backup-job-remains":     "the recovered cluster gets no backups",
	"bump-covers-interval":   "the revision bump is too small for a real backup",
	"stopped-before-restore": "the restore does not stop etcd",
	"wiped-members-replaced": "a wiped member has lost its Raft voting state",

	"kubernetes-files-restored": "keys or settings of Kubernetes are lost",
}

// presentHazards names the hazards of a drill that did not pass, also the accepted ones. It leaves out one that decided the
// verdict, which the header explains.
func presentHazards(r reports.Report) string {
	var present []string
	decisive := cmp.Or(decisiveOf(r), &harness.Finding{})
	for _, f := range r.Findings {
		if !isPresentWeakness(f) || f.Check == decisive.Check {
			continue
		}
		name := f.Check
		if f.Accepted {
			name += " (accepted)"
		}
		present = append(present, withColon(name, hazardSubjects[f.Check]))
	}
	if len(present) > maxDescribedHazards {
		present = lists.Map(present, func(text string) string { return strings.Split(text, ":")[0] })
	}
	return strings.Join(present, "; ")
}

// maxDescribedHazards is the number of hazards up to which a line also has room for their meaning.
const maxDescribedHazards = 2

// hazardRemedy returns the first sentence of a check's remedy as a clause, or "" if the check has none.
func hazardRemedy(check string) string {
	e, ok := checkdoc.Find(check)
	if !ok {
		return ""
	}
	first, _, _ := strings.Cut(e.Remedy+" ", ". ")
	return strings.ToLower(first[:1]) + first[1:]
}

// revisionHazards also appear if etcd starts from the wrong data, even though the runbook passes --bump-revision. Their remedy
// could then mislead, so it is shown only if no required check failed.
var revisionHazards = []string{"revisions-unique", "watcher-informed", "informers-current"}

// inherentHazards are the hazards that etcd has regardless of the procedure. Each text fits beside its check in 80 columns.
var inherentHazards = map[string]string{
	"lease-terms-kept": "etcd itself resets the TTL of leases",
}
