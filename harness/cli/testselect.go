package cli

import (
	"cmp"
	"errors"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/etcd-firedrill/firedrill/harness/cli/internal/batch"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/config"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/option"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

var errNonePending = errors.New("no drill is pending: each has a current pass")

// selection has the titles of the drills that --only and --pending choose.
type selection struct {
	only        []string
	pending     []string
	onlyPending bool
}

func (a *app) selectDrills(c *cobra.Command, o *testOptions) (selection, error) {
	selected := selection{only: o.only, onlyPending: o.pending}
	if !o.pending {
		return selected, nil
	}
	if err := option.Check(option.Test, a.optionsInUse(&hostFlags{flags: c.Flags()}).Only("pending", "shard", "victim", "replacement")); err != nil {
		return selected, err
	}
	s, err := a.computeStatus(c, o.plan, nil, cmp.Or(o.run.drill.Out, defaultRunsDir))
	if err != nil {
		return selected, err
	}
	selected.pending = s.Pending()
	return selected, nil
}

// mayHave reports whether a disaster must be planned. The title of a drill begins with its disaster.
func (s selection) mayHave(disaster string) bool {
	isOfDisaster := func(title string) bool { return strings.HasPrefix(title, disaster) }
	if len(s.only) > 0 {
		return slices.ContainsFunc(s.only, isOfDisaster)
	}
	return !s.onlyPending || slices.ContainsFunc(s.pending, isOfDisaster)
}

// choose returns the selected jobs. The two drills of `twice` are one job, so either title selects both.
func (s selection) choose(jobs []batch.Job) (chosen []batch.Job, err error) {
	if len(s.only) == 0 && !s.onlyPending {
		return jobs, nil
	}

	var all []string
	for _, j := range jobs {
		titles := j.Titles()
		all = append(all, titles...)
		isIn := func(list []string) bool { return len(except(titles, list)) < len(titles) }
		if (len(s.only) == 0 || isIn(s.only)) && (!s.onlyPending || isIn(s.pending)) {
			chosen = append(chosen, j)
		}
	}
	if unknown := except(s.only, all); len(unknown) > 0 {
		return nil, words.Unknown("drill", unknown[0], all, "firedrill status lists the names of the plan's drills")
	}
	if len(chosen) == 0 {
		return nil, errNonePending
	}
	return chosen, nil
}

// rerunOfTest returns the command that runs one drill of a plan again.
func rerunOfTest(flags *pflag.FlagSet, j batch.Job) string {
	line := []string{"firedrill test --only", words.Quote(j.Titles()[0]), "--seed", strconv.FormatInt(j.Options.Seed, 10)}
	omitted := except(option.With(option.NotRerun), []string{"plan", "victim", "replacement", "twice"}) // these decide which drills exist
	return strings.Join(append(line, config.Words(flags, omitted...)...), " ")
}
