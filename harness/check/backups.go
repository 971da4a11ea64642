package check

import (
	"fmt"

	"github.com/etcd-firedrill/firedrill/harness"
)

// BackupsKept holds when every backup that was intact when the recovery began stayed so. It is for manual recoveries, which
// can reach the backups.
type BackupsKept struct{ none }

// Name returns "backups-kept".
func (BackupsKept) Name() string { return "backups-kept" }

// Claim returns the statement that is true if the check passes.
func (BackupsKept) Claim() string {
	return "every backup that was intact when the recovery began is still intact"
}

// Judge compares each backup with its state when the procedure began.
func (BackupsKept) Judge(ev *harness.Evidence) harness.Result {
	began, ok := ev.At(harness.ProcedureBegan)
	if !ok {
		return notSeen("the procedure never started")
	}

	var wrong, missing []string
	intact := 0
	for _, b := range ev.Backups {
		if !b.KeptAt(began) {
			continue
		}

		was, checked := ev.KeptAsBegan(b.Name)
		if !checked {
			was.Error = "the backup was not checked"
		}
		is := harness.KeptBackup{Error: "the backup was not checked"}
		for _, k := range ev.KeptAfter {
			if k.Backup == b.Name {
				is = k
			}
		}

		switch harm := ev.Harmed(b); {
		case harm != "":
			wrong = append(wrong, harm)
		case was.Error != "":
			missing = append(missing, fmt.Sprintf("cannot determine whether %s was intact when the procedure began: %s", b.Name, was.Error))
		case !was.Whole(b):
			// The backup was already damaged, so the recovery is not to blame.
		case is.Error != "":
			missing = append(missing, fmt.Sprintf("cannot determine whether %s is still intact: %s", b.Name, is.Error))
		default:
			intact++
		}
	}

	if len(wrong)+len(missing)+intact == 0 {
		return notSeen("no backup was intact when the procedure began")
	}
	return conclude(wrong, missing, "%d of %d backups are unchanged", intact, intact)
}
