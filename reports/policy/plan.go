package policy

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
)

// Plan is the content of a policy file: a backup policy, and the sweep of drills that tests it.
type Plan struct {
	Policy Policy `json:"policy"`
	Sweep  Sweep  `json:"sweep"`
}

// Defaults returns the plan that policy files and flags start from. The interval, sizes and procedures have no default.
func Defaults() Plan {
	return Plan{
		Policy: Policy{Name: "unnamed", Verify: VerifyTrailer},
		Sweep:  Sweep{ValueSizes: []int{512}, Members: []int{3}, Runs: 5, Seed: 1, TimeScale: 1},
	}
}

// Problem is something wrong with a plan.
type Problem struct {
	Line int    `json:"-"`   // in the file; 0 if not specific to a line
	Key  string `json:"key"` // as "sweep.sizes"; "": the whole file
	Text string `json:"text"`
	// Known lists the valid keys, if the problem is an unknown key.
	Known []string `json:"-"`
}

func (p Problem) Error() string {
	text := p.Text
	if len(p.Known) > 0 {
		text += ": valid keys are " + strings.Join(p.Known, ", ")
	}
	if p.Key != "" {
		text = p.Key + ": " + text
	}
	if p.Line > 0 {
		text = fmt.Sprintf("line %d: %s", p.Line, text)
	}
	return text
}

// Problems are all that is wrong with a plan.
type Problems []Problem

func (p Problems) Error() string { return strings.Join(lists.Map(p, Problem.Error), "\n") }

func (p *Problems) say(key, format string, args ...any) { p.at(0, key, format, args...) }

func (p *Problems) at(line int, key, format string, args ...any) {
	*p = append(*p, Problem{Line: line, Key: key, Text: fmt.Sprintf(format, args...)})
}

func (p Problems) orNil() error {
	if len(p) == 0 {
		return nil
	}
	return p
}

const (
	// shortest is the minimum backup interval after time scaling. No backup job could keep up with a shorter one.
	shortest = 100 * time.Millisecond
	// maxRuns limits the size of a sweep, to guard against typos.
	maxRuns = 10_000
)

// Validate returns everything that is wrong with a plan, as Problems. It does not know which
// scenarios there are.
func (p Plan) Validate() error {
	var wrong Problems
	p.Policy.validate(&wrong)
	p.Sweep.validate(&wrong)
	if s := p.Sweep; p.Policy.Interval > 0 && s.TimeScale >= 1 && s.Scaled(p.Policy.Interval) < shortest {
		wrong.say("sweep.time_scale", "a time scale of %g shortens the interval from %s to %s, but the minimum is %s",
			s.TimeScale, p.Policy.Interval, s.Scaled(p.Policy.Interval), shortest)
	}
	return wrong.orNil()
}

func (p Policy) validate(wrong *Problems) {
	if p.Interval <= 0 {
		wrong.say("policy.interval", "missing: set the time between snapshots, for example 30m")
	}
	if p.Name == "" || strings.ContainsAny(p.Name, "/\n\t") {
		wrong.say("policy.name", "%q: must be one non-empty line, without slashes", p.Name)
	}
	if p.Retention.Count < 0 {
		wrong.say("policy.retention.count", "%d: must be a positive number of snapshots, or 0 to keep all", p.Retention.Count)
	}
	if a := p.Retention.Age; a > 0 && a < p.Interval {
		wrong.say("policy.retention.age", "%s is less than the interval of %s: at times there would be no snapshot at all", a, p.Interval)
	}
	if p.Verify != VerifyTrailer && p.Verify != VerifyNone {
		wrong.say("policy.verify", "%q: must be %s or %s", p.Verify, VerifyTrailer, VerifyNone)
	}
	if scheme, _, is := strings.Cut(p.Store, "://"); is && scheme != "s3" && scheme != "file" {
		wrong.say("policy.store", "%s:// is not supported: use a directory or s3://bucket/prefix", scheme)
	}
	if p.Endpoint != "" && !harness.InS3(p.Store) {
		wrong.say("policy.s3_endpoint", "requires an S3 store: set policy.store to s3://bucket/prefix")
	}
}

func (s Sweep) validate(wrong *Problems) {
	each(wrong, "sweep.sizes", s.Sizes, "of database sizes, for example 256MiB", func(n Size) bool { return n > 0 && n <= 1<<40 })
	each(wrong, "sweep.value_sizes", s.ValueSizes, "of value sizes in bytes, up to 1 MiB, for example 512", func(n int) bool { return n > 0 && n <= 1<<20 })
	each(wrong, "sweep.members", s.Members, "of member counts from 1 to 9", func(n int) bool { return n >= 1 && n <= 9 })
	each(wrong, "sweep.procedures", s.Recoveries(), "of scenarios that restore a snapshot", func(name string) bool { return name != "" })
	s.Runbook.validate(wrong)
	points := len(s.Sizes) * len(s.ValueSizes) * len(s.Members) * len(s.Recoveries())
	switch {
	case s.Runs < 1:
		wrong.say("sweep.runs", "%d: must be at least 1", s.Runs)
	case s.Runs > maxRuns || s.Runs*points > maxRuns:
		wrong.say("sweep.runs", "%d runs for each of %d configurations exceed the limit of %d drills", s.Runs, points, maxRuns)
	}
	if s.TimeScale < 1 || s.TimeScale > 1e9 {
		wrong.say("sweep.time_scale", "%g: must be from 1 to 1e9; the backup interval is divided by this factor", s.TimeScale)
	}
	if s.Within > 0 && time.Duration(s.Within) < time.Second {
		wrong.say("sweep.within", "%s: must be at least 1s", s.Within)
	}
	if s.Writers < 0 {
		wrong.say("sweep.writers", "%d: must be a positive number of writers, or 0 for the scenario's default", s.Writers)
	}
	if s.Rate < 0 {
		wrong.say("sweep.rate", "%d: must be a positive number of writes per second, or 0 for the scenario's default", s.Rate)
	}
}

// each validates a list: it must be non-empty, have no duplicates, and contain only values that satisfy good.
func each[T comparable](wrong *Problems, key string, values []T, what string, good func(T) bool) {
	if len(values) == 0 {
		wrong.say(key, "missing: expected a list %s", what)
	}
	for i, v := range values {
		switch {
		case !good(v):
			wrong.say(key, "invalid value %v: expected a list %s", v, what)
		case slices.Contains(values[:i], v):
			wrong.say(key, "%v is listed more than once", v)
		}
	}
}

// Differences lists the keys that differ between two plans, with both values. It omits the values of a runbook's lists,
// because they may contain passwords.
func (p Plan) Differences(from Plan) []string {
	var lines []string
	for _, key := range Keys() {
		is := p.Get(key)
		was := from.Get(key)
		if is == was {
			continue
		}

		if _, isWords := fieldOf(&p, key).value.Interface().(Words); isWords {
			lines = append(lines, key+" has different values")
		} else {
			lines = append(lines, fmt.Sprintf("%s is %s, but was %s", key, oneLine(is), oneLine(was)))
		}
	}
	return lines
}

func oneLine(value string) string { return strings.Join(strings.Fields(value), " ") }

// ErrNoPlan is wrapped by errors of files that hold no plan at all.
var ErrNoPlan = errors.New("not a policy file")
