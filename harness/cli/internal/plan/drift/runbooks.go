package cli

import (
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/planfile"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/starter"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// runbookReview says what the user must do about the runbooks after a comparison.
type runbookReview struct {
	outdated []string // the files to update
	text     string
}

// reviewRunbooks compares the plan's runbooks with the starters for the directory before and after an update. It changes no file.
func reviewRunbooks(o diffOptions, before, after starter.Set, isUpdated bool) (review runbookReview) {
	haveChanged := !maps.Equal(before.Files, after.Files)
	var own []string
	for _, file := range runbookFilesOf(o.plan) {
		switch found := after.Review(file, haveChanged); {
		case !found.IsStarter:
			own = append(own, file)
		case found.Refusal != nil:
			own = append(own, file+": "+found.Refusal.Error())
		case found.HasOtherFacts:
			review.outdated = append(review.outdated, file)
		}
	}
	if o.plan.Path == "" && haveChanged {
		review.outdated = slices.DeleteFunc(slices.Sorted(maps.Keys(after.Files)), func(name string) bool { return path.Ext(name) != ".sh" })
	}

	if len(review.outdated) > 0 {
		review.text = "these runbooks do not match the directory:\n  " + strings.Join(review.outdated, "\n  ") +
			"\nunless that is intended, update and test them:\n  " + commandToUpdate(o) + "\n\n"
	}
	if isUpdated && len(own) > 0 {
		review.text += "check these runbooks by hand, and then test them:\n  " + strings.Join(own, "\n  ") + "\n\n"
	}
	if isUpdated && review.text == "" && len(after.Files) >= len(before.Files) {
		review.text = "No starter runbook needs an update. Run your drills again.\n\n"
	}
	return review
}

func commandToUpdate(o diffOptions) string {
	if o.plan.Path == "" {
		return "firedrill runbook update FILE... --cluster " + words.Quote(o.diff.Dir) + "   # if you use these starters"
	}
	return commandToUpdatePlan(o.plan)
}

func commandToUpdatePlan(plan planfile.Plan) string {
	const command = "firedrill runbook update"
	if plan.Path == planfile.Name {
		return command
	}
	return command + " --plan " + words.Quote(plan.Path)
}
