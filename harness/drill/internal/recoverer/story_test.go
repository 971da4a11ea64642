package recoverer

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site/sitetest"
)

// story is a documented procedure on hosts that answer as the files of testdata say.
//
//	site
//	m1                          a host
//	m2 off                      one that is off
//	----
//	answer on=m1 to=health exit=1      what a command prints that has this word in it
//	no leader
//	----
//	run                         hosts | name of the step | command | what is special
//	m1 | look whether there is a quorum | etcdctl endpoint health | may refuse
//	----
//	...                         what people see, and how it is judged
type story struct {
	*sitetest.Site
	hosts map[string]*sitetest.Host
	said  map[string][]answer // by host
}

type answer struct {
	to   string
	out  harness.Output
	left int // how often; 0: always
}

func TestStories(t *testing.T) {
	datadriven.Walk(t, "testdata", func(t *testing.T, path string) {
		s := &story{}
		datadriven.RunTest(t, path, func(_ *testing.T, d *datadriven.TestData) string { return s.tell(t, d) })
	})
}

func (s *story) tell(t *testing.T, d *datadriven.TestData) string {
	switch d.Cmd {
	case "site":
		*s = story{hosts: map[string]*sitetest.Host{}, said: map[string][]answer{}}
		var all []*sitetest.Host
		for line := range strings.Lines(d.Input) {
			f := strings.Fields(line)
			h := sitetest.New(f[0])
			h.Answers = func(script string) (harness.Output, error) { return s.answer(h.Name(), script), nil }
			s.hosts[f[0]], all = h, append(all, h)
		}
		s.Site = sitetest.Build(t, 0, all...)
		for line := range strings.Lines(d.Input) {
			f := strings.Fields(line)
			s.hosts[f[0]].Off = slices.Contains(f, "off")
		}
	case "answer":
		var on, to string
		a := answer{out: harness.Output{Stdout: d.Input}}
		d.ScanArgs(t, "on", &on)
		d.ScanArgs(t, "to", &to)
		d.MaybeScanArgs(t, "exit", &a.out.ExitCode)
		d.MaybeScanArgs(t, "times", &a.left)
		a.to = to
		s.said[on] = append(s.said[on], a)
	case "run":
		return s.run(t, d)
	default:
		t.Fatalf("%s: there is no command %s", d.Pos, d.Cmd)
	}
	return ""
}

func (s *story) answer(host, script string) harness.Output {
	for i, a := range s.said[host] {
		if !strings.Contains(script, a.to) || a.left < 0 {
			continue
		}
		if a.left == 1 {
			s.said[host][i].left = -1
		} else if a.left > 1 {
			s.said[host][i].left--
		}
		return a.out
	}
	return harness.Output{}
}

func (s *story) run(t *testing.T, d *datadriven.TestData) string {
	within := "10s"
	d.MaybeScanArgs(t, "within", &within)
	limit, err := time.ParseDuration(within)
	if err != nil {
		t.Fatal(d.Pos, err)
	}
	var steps []harness.Step
	for line := range strings.Lines(d.Input) {
		part := strings.Split(strings.TrimSpace(line), " | ")
		step := harness.Step{Name: part[1], Do: harness.Script(part[2])}
		switch verb, name, _ := strings.Cut(part[2], " "); verb {
		case "order":
			step.Do = harness.NewHosts{Names: []string{name}}
		case "announce":
			step.Do = harness.Announce{Hosts: []string{name}}
		case "fetch":
			step.Do = harness.FetchBackup{To: name}
		}
		switch part[0] {
		case "desk":
		case "everyone":
			step.On = harness.Everyone
		default:
			step.On = harness.Hosts(strings.Split(part[0], ",")...)
		}
		for _, special := range part[3:] {
			switch name, pattern, _ := strings.Cut(special, " "); name {
			case "awaited":
				step.Await = true
			case "skipped":
				step.Skipped = true
			case "precondition":
				step.Precondition = true
			case "learns":
				step.Learns = []harness.Fact{{Name: "ID", Pattern: pattern}}
			default:
				t.Fatalf("%s: a step is not %q", d.Pos, special)
			}
		}
		steps = append(steps, step)
	}
	s.Said = nil
	s.Recorder.Mark(harness.ProcedureBegan)
	if err := (&Procedure{Site: s.Site.Site, Recorder: s.Recorder, Steps: steps, Within: limit}).Recover(context.WithoutCancel(t.Context())); err != nil {
		return "the harness broke: " + err.Error() + "\n"
	}
	for _, c := range []harness.Check{check.ProcedureCompleted{}, check.ProcedureRefused{}} {
		got := c.Judge(new(s.Recorder.Evidence()))
		s.Said = append(s.Said, fmt.Sprintf("%s: %s", c.Name(), got.Verdict))
	}
	return strings.Join(s.Said, "\n") + "\n"
}
