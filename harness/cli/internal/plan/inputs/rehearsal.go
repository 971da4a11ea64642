package inputs

import (
	"path/filepath"

	"github.com/spf13/pflag"

	"github.com/etcd-firedrill/firedrill/harness/cli/internal/option"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/planfile"
	"github.com/etcd-firedrill/firedrill/harness/internal/backup/snapshot"
	"github.com/etcd-firedrill/firedrill/reports"
)

// Rehearsal has the inputs of a plan's rehearsal, with plain checksums.
type Rehearsal struct {
	reports.PlanInputs
	Run Run
}

// OfRehearsal returns what status compares for a rehearsal of a location.
func OfRehearsal(plan planfile.Plan, flags *pflag.FlagSet, location string) *Rehearsal {
	run := Run{Command: option.Rehearse, Plan: plan, Settings: plan.RehearsalSettings(), Flags: flags}
	return &Rehearsal{Run: run,
		Subject:   snapshot.Redacted(plan.Relative(plan.Top[planfile.Backups], location)),
		Directory: planfile.FromWorkingDir(filepath.Dir(plan.Path)),
		Checksums: run.ChecksumsOfKeys()}
}
