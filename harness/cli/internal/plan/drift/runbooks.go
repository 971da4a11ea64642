package drift

import (
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/starter"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// RunbookReview says what the user must do about the runbooks after a comparison.
type RunbookReview struct {
	Outdated []string // the files to update
	Text     string
}

// Runbooks compares the plan's runbooks with the starters for the directory before and after an update. before has the
// files of the former. It changes no file.
func (r Review) Runbooks(before map[string]string, after *starter.Set, isUpdated bool) (review RunbookReview) {
	files := after.Files()
	haveChanged := !maps.Equal(before, files)
	var own []string
	for _, file := range r.Plan.RunbookFiles() {
		switch found := after.Review(file, haveChanged); {
		case !found.IsStarter:
			own = append(own, file)
		case found.Refusal != nil:
			own = append(own, file+": "+found.Refusal.Error())
		case found.HasOtherFacts:
			review.Outdated = append(review.Outdated, file)
		}
	}
	if r.Plan.Path == "" && haveChanged {
		review.Outdated = slices.DeleteFunc(slices.Sorted(maps.Keys(files)), func(name string) bool { return path.Ext(name) != ".sh" })
	}

	if len(review.Outdated) > 0 {
		review.Text = "these runbooks do not match the directory:\n  " + strings.Join(review.Outdated, "\n  ") +
			"\nunless that is intended, update and test them:\n  " + r.commandToUpdate() + "\n\n"
	}
	if isUpdated && len(own) > 0 {
		review.Text += "check these runbooks by hand, and then test them:\n  " + strings.Join(own, "\n  ") + "\n\n"
	}
	if isUpdated && review.Text == "" && len(files) >= len(before) {
		review.Text = "No starter runbook needs an update. Run your drills again.\n\n"
	}
	return review
}

func (r Review) commandToUpdate() string {
	if r.Plan.Path == "" {
		return "firedrill runbook update FILE... --cluster " + words.Quote(r.Dir) + "   # if you use these starters"
	}
	return r.Plan.UpdateCommand()
}
