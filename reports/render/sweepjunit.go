package render

import (
	"errors"
	"io"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports/policy"
	"github.com/etcd-firedrill/firedrill/reports/render/internal/sections"
)

// SweepJUnit writes a sweep as a JUnit file, with one test case for each target of the policy. As in JUnit, inconclusive is a
// failure too. A first case has the verdict and the text of the whole sweep, and is an error if firedrill broke in a run.
func SweepJUnit(w io.Writer, r policy.Result) error {
	r = legible(r)
	class := "firedrill.policy." + r.Policy.Name
	result := sections.Sweep(r, nil, sections.Text)

	var took time.Duration
	var broke error
	for _, run := range r.Runs {
		took += time.Duration(run.Took) * time.Millisecond
		if run.Broke != "" {
			broke = errors.Join(broke, errors.New(run.Broke))
		}
	}

	whole := junitCase{Name: "sweep", Class: class, Time: seconds(took.Seconds()), Out: Style{}.text(result)}
	if broke != nil {
		whole.Error = junitError(broke)
	} else {
		whole.Failure = junitFailure(r.Verdict(), result.Sentence)
	}

	suite := junitSuite{Name: "firedrill policy", Time: whole.Time, Cases: []junitCase{whole}}
	for _, target := range r.Targets {
		suite.Cases = append(suite.Cases, junitCase{
			Name: target.Title(), Class: class,
			Time:    seconds(0),
			Failure: junitFailure(target.Verdict, target.Detail),
		})
	}
	return writeJUnit(w, suite)
}

// junitFailure returns nil for a pass.
func junitFailure(verdict harness.Verdict, reason string) *junitProblem {
	if verdict == harness.Held {
		return nil
	}
	return &junitProblem{Type: verdict.Word(), Message: reason, Text: reason}
}
