package lack

import (
	"fmt"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
)

func TestPartsOfManifestsAreLacksIfTheRecoveryNeedsThem(t *testing.T) {
	const before, began, during = 1, 10, 20
	type parts = []harness.ManifestPart
	part := func(at time.Duration, content, action string) harness.ManifestPart {
		return harness.ManifestPart{Host: "m1", At: at, File: "/pod.yaml", Name: "p", Content: content, Action: action}
	}
	atStart := part(before, "a", "a")
	atStart.AtStart = true
	for _, c := range []struct {
		name    string
		parts   parts
		started time.Duration
		want    string
	}{
		{"a new Pod", parts{part(during, "a", "x")}, before, "fatal true at run.sh:7"},
		{"a Pod that is back after a reboot", parts{part(before, "a", "x"), part(during, "a", "x")}, during, ""},
		{"another flag", parts{part(before, "a", "x"), part(during, "b", "x")}, during, "fatal false at run.sh:7"},
		{"another flag, and then another command", parts{part(before, "a", "x"), part(during, "b", "x"), part(during, "c", "y")}, during, "fatal true at run.sh:7"},
		{"a new limit", parts{part(during, "a", "")}, during, "fatal false at run.sh:7"},
		{"an init container of an etcd that was started", parts{atStart}, during, "fatal true at "},
		{"an init container of an etcd that was not", parts{atStart}, before, ""},
	} {
		got := ""
		for _, l := range OfManifests(&harness.Evidence{
			Marks:      map[harness.Mark]time.Duration{harness.ProcedureBegan: began},
			Unimitated: c.parts,
			Starts:     []harness.HostStart{{Host: "m1", At: c.started}},
			Steps:      []harness.StepRecord{{Number: 1, Host: "m1", At: began, Place: "run.sh:7"}, {Number: 2, Host: "m1", At: during + 1, Place: "run.sh:9"}},
			Effects: []harness.StepEffect{
				{Step: 1, Host: "m1", Name: "/pod.yaml", Change: harness.ChangeCreated},
				{Step: 2, Host: "m1", Name: "/pod.yaml", Change: harness.ChangeModified},
			},
		}) {
			got += fmt.Sprintf("fatal %v at %s", l.Fatal, l.Place)
		}
		if got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

func TestAPartIsComparedWithEveryEarlierPartOfItsName(t *testing.T) {
	for name, c := range map[string]struct {
		part harness.ManifestPart
		want string
	}{
		"it is as on one host":         {harness.ManifestPart{Name: "p", Content: "a", Action: "x"}, ""},
		"it acts as on one host":       {harness.ManifestPart{Name: "p", Content: "c", Action: "x"}, "fatal false"},
		"it has another name":          {harness.ManifestPart{Name: "q", Content: "a", Action: "x"}, "fatal true"},
		"etcd started on another host": {harness.ManifestPart{Host: "m1", Name: "p", Content: "a", AtStart: true}, ""},
	} {
		c.part.At = 20
		ev := &harness.Evidence{
			Marks:      map[harness.Mark]time.Duration{harness.ProcedureBegan: 10},
			Unimitated: []harness.ManifestPart{{Name: "p", Content: "a", Action: "x"}, {Name: "p", Content: "b", Action: "y"}, c.part},
			Starts:     []harness.HostStart{{Host: "m2", At: 20}},
		}
		lacks := ""
		for _, l := range OfManifests(ev) {
			lacks += fmt.Sprint("fatal ", l.Fatal)
		}
		if got := lacks; got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestAPartIsBlamedOnTheStepThatWroteItsManifest(t *testing.T) {
	steps := []harness.StepRecord{{Number: 1, Host: "m1", Place: "r.sh:1"}, {Number: 2, Host: "m2", Place: "r.sh:2"}, {Number: 2, Host: "m1", Place: "r.sh:3"}}
	for name, c := range map[string]struct {
		effect harness.StepEffect
		want   string
	}{
		"an edit":         {harness.StepEffect{Step: 2, Host: "m1", Name: "/pod.yaml", Change: harness.ChangeModified}, "r.sh:3"},
		"another host":    {harness.StepEffect{Step: 2, Host: "m2", Name: "/pod.yaml", Change: harness.ChangeModified}, ""},
		"another file":    {harness.StepEffect{Step: 2, Host: "m1", Name: "/etcd.yaml", Change: harness.ChangeModified}, ""},
		"an unknown step": {harness.StepEffect{Step: 9, Host: "m1", Name: "/pod.yaml", Change: harness.ChangeModified}, ""},
	} {
		_, place := writerOf(&harness.Evidence{Steps: steps, Effects: []harness.StepEffect{c.effect}}, harness.ManifestPart{Host: "m1", File: "/pod.yaml"})
		if got := place; got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
