package lack

import (
	"slices"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
)

func TestAMissingDownloadExplainsOnlyItsOwnFile(t *testing.T) {
	aws := harness.Lack{Kind: harness.LacksProgram, Name: "aws"}
	download := harness.Sighting{Missing: aws, Confirmed: &aws, Args: "s3 cp s3://backups/latest.db /tmp/snap.db", Source: "aws $ARGS || true"}
	for file, want := range map[string]bool{"/tmp/snap.db": true, "/tmp/snpa.db": false} {
		later := harness.Sighting{Missing: harness.Lack{Kind: harness.LacksFile, Name: file}}
		got := OfRunbook(&harness.RunbookTrace{Sightings: []harness.Sighting{download, later}, Shells: []harness.TracedShell{{Failed: true}}}, nil)
		if len(got) != 1 || got[0].Fatal != want {
			t.Errorf("%s: got %+v, want one lack with Fatal %t", file, got, want)
		}
	}
}

func TestNoPartOfANameMakesATaskOrALineHarmless(t *testing.T) {
	for _, command := range []string{"restore-and-report", "restore status-quo", "list-and-restore", "echo-restore", "exit-maintenance", "true-up"} {
		l := harness.Lack{Kind: harness.LacksProgram, Name: strings.Fields(command)[0], Host: "m1", Step: 1}
		for kind, s := range map[string]harness.Sighting{
			"a line":             {Missing: l, Confirmed: &l, Source: command},
			"a script of a step": {Missing: l, Confirmed: &l, Source: "ssh m1 bash <<'END'"},
			"a task":             {Missing: l, Confirmed: &l, InTask: true},
		} {
			steps := []harness.StepRecord{{Number: 1, Host: "m1", Command: command + "\necho done"}}
			got := OfRunbook(&harness.RunbookTrace{Sightings: []harness.Sighting{s}, Shells: []harness.TracedShell{{}}}, steps)
			if len(got) != 1 || !got[0].WentOn {
				t.Errorf("%s in %s: got %+v, want one lack that may be needed", command, kind, got)
			}
		}
	}
}

func TestAnUnreachedNameExplainsOnlyTheFailureOfItsProgram(t *testing.T) {
	vault := harness.Lack{Kind: harness.LacksNetwork, Name: "vault"}
	for _, c := range []struct {
		program, args, command, output string
		want                           bool
	}{
		{"/opt/fetch", "latest", "/opt/fetch latest", "fetch: error 17\n", true},
		{"/opt/fetch", "latest", "/opt/fetch latest 2>/dev/null", "", true},
		{"curl", "-d begun https://vault/", "./restore.sh", "mv: cannot move a to b\n", false},
		{"curl", "-d begun https://vault/", "./curl-and-restore", "mv: cannot move a to b\n", false},
	} {
		seen := harness.Sighting{Missing: vault, Confirmed: &vault, Program: c.program, Args: c.args, Line: "r.sh:1", Source: c.command}
		shell := harness.TracedShell{Failed: true, Commands: []harness.TracedCommand{{Place: "r.sh:1", Text: c.command, Output: c.output}}}
		got := OfRunbook(&harness.RunbookTrace{Sightings: []harness.Sighting{seen}, Shells: []harness.TracedShell{shell}}, nil)
		if len(got) != 1 || got[0].Fatal != c.want || got[0].WentOn {
			t.Errorf("%s: got %+v, want one lack with Fatal %t", c.command, got, c.want)
		}
	}
}

func TestALackIsFatalIfAFunctionExitsForItsStatus(t *testing.T) {
	image := harness.Lack{Kind: harness.LacksImage, Name: "tool"}
	seen := harness.Sighting{Missing: image, Confirmed: &image, Line: "r.sh:9"}
	shell := harness.TracedShell{Failed: true, Commands: []harness.TracedCommand{
		{Place: "r.sh:9", Text: "docker run tool", Failed: true},
		{Place: "r.sh:10", Text: "check", Function: true},
		{Place: "r.sh:2", Text: "status=$?"},
		{Place: "r.sh:3", Text: `[ -n "$1" ]`, Failed: true},
		{Place: "r.sh:4", Text: `[ "$status" != 0 ]`},
		{Place: "r.sh:5", Text: "exit 1"},
	}}
	if got := OfRunbook(&harness.RunbookTrace{Sightings: []harness.Sighting{seen}, Shells: []harness.TracedShell{shell}}, nil); len(got) != 1 || !got[0].Fatal {
		t.Errorf("got %+v, want one fatal lack", got)
	}
}

func TestARunbookWithoutAShellHasNoLacks(t *testing.T) {
	for _, trace := range []*harness.RunbookTrace{nil, {}} {
		if got := OfRunbook(trace, nil); got != nil {
			t.Errorf("%+v: got %+v, want no lacks", trace, got)
		}
	}
}

func TestALackThatEndedNothingIsFatalOnlyWithoutAnotherReason(t *testing.T) {
	for name, c := range map[string]struct {
		kind  harness.LackKind
		shell harness.TracedShell
		want  bool
	}{
		"a login after a success":       {harness.LacksLogin, harness.TracedShell{}, true},
		"a login after a failure":       {harness.LacksLogin, harness.TracedShell{Failed: true}, false},
		"the only missing program":      {harness.LacksProgram, harness.TracedShell{Hung: true}, true},
		"a program beside a fatal lack": {harness.LacksProgram, harness.TracedShell{Hung: true, Awaited: []harness.Sighting{missing(harness.LacksProgram, "aws")}}, false},
	} {
		lacks := OfRunbook(&harness.RunbookTrace{Sightings: []harness.Sighting{missing(c.kind, "tool")}, Shells: []harness.TracedShell{c.shell}}, nil)
		if got := slices.ContainsFunc(lacks, func(l harness.Lack) bool { return l.Name == "tool" && l.Fatal }); got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

func TestALackIsListedOnceForEachHostAndPlace(t *testing.T) {
	for name, c := range map[string]struct {
		listed harness.LackKind
		seen   harness.Sighting
		want   int
	}{
		"the pull of the image":       {harness.LacksImage, harness.Sighting{Missing: harness.Lack{Name: fromRegistry, Place: "r.sh:1"}}, 1},
		"a pull after a program":      {harness.LacksProgram, harness.Sighting{Missing: harness.Lack{Name: fromRegistry, Place: "r.sh:1"}}, 2},
		"another image":               {harness.LacksImage, harness.Sighting{Missing: harness.Lack{Name: "other", Place: "r.sh:1"}}, 2},
		"its message on another host": {harness.LacksProgram, harness.Sighting{Missing: harness.Lack{Name: "tool", Host: "m1"}, Printed: true}, 1},
		"a probe at another place":    {harness.LacksProgram, harness.Sighting{Missing: harness.Lack{Name: "tool", Place: "r.sh:2"}, Probe: true}, 1},
	} {
		if got := len(addLack(c.seen, []harness.Lack{{Kind: c.listed, Name: "tool", Place: "r.sh:1"}})); got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

func TestTheFirstFatalCallAtAPlaceCounts(t *testing.T) {
	for name, c := range map[string]struct {
		firstFatal, secondFatal bool
		want                    int
	}{
		"neither is fatal":    {false, false, 1},
		"the second is fatal": {false, true, 2},
		"both are fatal":      {true, true, 1},
	} {
		lacks := addLack(harness.Sighting{Missing: harness.Lack{Step: 2, Fatal: c.secondFatal}}, []harness.Lack{{Step: 1, Fatal: c.firstFatal}})
		if got := lacks[0].Step; got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}
