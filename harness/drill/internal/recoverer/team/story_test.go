package team

import (
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/recoverer/command"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/bastion"
)

// TestStories tells game days in testdata/gameday. A line of a story is what happens: when, by whom, and
// what. Printed are the lines that were refused, and what the pages and the evidence say in the end.
func TestStories(t *testing.T) {
	datadriven.RunTest(t, "testdata/gameday", func(t *testing.T, d *datadriven.TestData) string {
		r := newRules()
		var out strings.Builder
		r.say = func(format string, args ...any) {
			if d.HasArg("said") {
				fmt.Fprintf(&out, format+"\n", args...)
			}
		}
		for line := range strings.Lines(d.Input) {
			words := strings.Fields(line)
			at, err := time.ParseDuration(words[0])
			if err != nil {
				t.Fatal(d.Pos, err)
			}
			r.set(at)
			if err := r.happens(t, words[1], words[2:]); err != nil {
				fmt.Fprintf(&out, "%s: %v\n", strings.TrimSpace(line), err)
			}
		}
		return out.String() + r.summary()
	})
}

func (r *rules) happens(t *testing.T, by string, what []string) (err error) {
	text := strings.Join(what[1:], " ")
	switch by + " " + what[0] {
	case "the-drill strikes":
		r.markFaultInjected()
	case "the-drill begins": // the recovery
		r.begins()
	case "the-drill looks":
		r.watchService()
	case "the-drill ends":
		r.timeIsUp()
	case "service lost", "service back":
		r.Serves(time.Duration(r.now.Load()), what[0] == "back")
	case "facilitator pause":
		err = r.Pause()
	case "facilitator resume":
		err = r.Resume()
	case "facilitator hint":
		err = r.Hint(text)
	case "facilitator stop":
		err = r.Stop(text)
	default:
		err = r.types(t, by, what)
	}
	return err
}

// types is a call by somebody of the team.
func (r *rules) types(t *testing.T, by string, what []string) (err error) {
	c := bastion.Call{By: strings.ReplaceAll(by, "_", " "), Verb: what[0], Args: what[1:]}
	switch c.Verb {
	case "join":
		_, err = r.enter(c.By, "")
	case bastion.CallOff:
		err = r.stop(c.By, strings.Join(c.Args, " "))
	case bastion.Notice, bastion.Done, bastion.Leave, bastion.Resume:
		_, err = calls{state: r.state, seat: atDesk{}}.Do(t.Context(), c, harness.Streams{Out: io.Discard})
	default:
		if err = r.admit(t.Context(), c); err == nil {
			r.typed = append(r.typed, harness.StepRecord{By: c.By, At: r.clock(), Host: command.Host(c), Command: command.Typed(c), Looks: !command.Changes(c)})
		}
	}
	return err
}

func (r *rules) summary() string {
	w, rec := r.wall(), r.record()
	credit(&rec, &harness.Evidence{Steps: r.typed}, r.StruckAt())
	lines := []string{fmt.Sprintf("phase %s, clock %v, left %v", w.Phase, w.Clock, w.Left)}
	add := func(what string, d harness.Deed) {
		if d.By != "" {
			lines = append(lines, strings.TrimSuffix(fmt.Sprintf("%s by %s at %v: %s", what, d.By, d.At, d.Command), ": "))
		}
	}
	for _, d := range rec.FalseAlarms {
		add("false alarm", d)
	}
	add("noticed", rec.Noticed)
	add("decided", rec.Decided)
	add("ended", rec.Ended)
	if why := r.why(); why != "" {
		lines = append(lines, "over: "+why)
	}
	for _, p := range rec.Pauses {
		lines = append(lines, fmt.Sprintf("paused from %v to %v", p.From, p.To))
	}
	for _, s := range rec.Shells {
		lines = append(lines, fmt.Sprintf("%s takes part since %v", s.Name, s.Opened))
	}
	return strings.Join(lines, "\n")
}
