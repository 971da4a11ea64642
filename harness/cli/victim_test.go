package cli

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/scenarios"
)

// onSample are the flags of a runbook on a cluster whose hosts are db-1 to db-3.
const onSample = " --cluster ../../fixtures/clusters/tls --runbook ../../fixtures/clusters/tls/restore.sh "

func TestEachDrillGetsItsOwnVictims(t *testing.T) {
	for line, want := range map[string]string{
		"member-lost --victim each":    "[db-1] [db-1 db-2] db-1; [db-2] [db-2 db-1] db-2; [db-3] [db-3 db-1] db-3; ",
		"member-corrupt --victim db-2": "[db-2] [db-2 db-1] db-2; ",
		"quorum-lost --victim m1":      "[db-1 db-3] [db-1 db-3 db-2] db-1,db-3; ",
		"quorum-lost --victim m2,db-1": "[db-1 db-2] [db-1 db-2 db-3] db-1,db-2; ",
	} {
		s, code := withDisasters(t, "run "+line+onSample+"--arg {victim} --arg {survivor} --on {victim}")
		got := ""
		for _, o := range s.options {
			got += fmt.Sprintf("%v %v %s; ", o.Victims, o.Runbook.Args, o.Runbook.On)
			if rerun := strings.Join(o.Flags, " "); strings.Count(rerun, "--victim") != 1 || !strings.Contains(rerun, strings.Join(o.Victims, ",")) {
				t.Errorf("%s: got the flags %s, want one --victim with %v", line, rerun, o.Victims)
			}
		}
		if code != exitHeld || got != want {
			t.Errorf("%s: got exit %d and %q, want %q\n%s", line, code, got, want, s.stderr.String())
		}
	}
}

func TestTheVictimsAreNamedAsTheTitleNamesThem(t *testing.T) {
	const mention = "cannot affect only"
	for victim, want := range map[string]string{
		"all-but-db-2":    "",
		"all-but-m2":      "",
		"db-1,db-3":       "",
		"db-1":            "quorum-lost cannot affect only db-1, so its victims are db-1 and db-3",
		"all-but-db-9":    "the survivor db-9 is not a host",
		"all-but-db-2,m1": "cannot be combined with host names",
	} {
		s, code := withDisasters(t, "run quorum-lost --victim "+victim+onSample)
		said := s.stdout.String() + s.stderr.String()
		if !strings.Contains(said, want) || strings.Contains(said, mention) != strings.Contains(want, mention) {
			t.Errorf("--victim %s: got %q, want %q", victim, said, want)
		}
		if want == "" && (code != exitHeld || fmt.Sprint(s.options[0].Victims) != "[db-1 db-3]") {
			t.Errorf("--victim %s: got exit %d, want a drill without db-1 and db-3\n%s", victim, code, said)
		}
	}
}

func TestADrillThatBreaksNamesItsVictim(t *testing.T) {
	s := newTestApp(t)
	s.disasters = scenarios.Disasters()
	s.run = func(context.Context, harness.Runtime, harness.Scenario, drill.Options) (reports.Report, error) {
		return reports.Report{}, errors.New("the agent is lost")
	}
	s.execute(t.Context(), strings.Fields("run quorum-lost --victim each"+onSample)...)
	for _, want := range []string{"quorum-lost (db-1 survives)", "quorum-lost (db-3 survives)"} {
		if strings.Count(s.stdout.String(), want) != 3 {
			t.Errorf("got\n%s\nwant %q in the progress, the table and the failures", &s.stdout, want)
		}
	}
}

func TestPlaceholdersNameTheUsualVictim(t *testing.T) {
	s, code := withDisasters(t, "run member-lost"+onSample+"--arg {victim} --arg {survivor}")
	if code != exitHeld || len(s.options) != 1 || s.options[0].Victims != nil {
		t.Fatalf("got exit %d and %+v, want one drill without chosen victims\n%s", code, s.options, &s.stderr)
	}
	if got, want := strings.Join(s.options[0].Runbook.Args, " "), "db-3 db-1"; got != want {
		t.Errorf("got the arguments %q, want %q", got, want)
	}
}

func TestWrongVictimsStartNothing(t *testing.T) {
	for line, want := range map[string]string{
		"member-lost --victim db-9":                      "pass --victim each, or choose from db-1,db-2,db-3",
		"member-lost --victim db-1,db-2":                 "the cluster has no quorum without them: choose quorum-lost",
		"member-corrupt --victim db-1,db-2":              "the disaster affects 1 host, for example --victim db-3",
		"quorum-lost --victim db-1,db-2,db-3":            "nothing would survive the loss of every host",
		"quorum-lost --victim all":                       "the cluster has no backup job",
		"quorum-lost --victim all,db-1":                  "cannot be combined with host names",
		"member-lost --victim all":                       "to destroy every host, choose quorum-lost",
		"member-lost --victim each,db-1":                 "cannot be combined with host names",
		"member-lost --victim ,":                         "contains no host name",
		"member-lost --victim each --keep":               "--keep requires a single drill",
		"member-lost --victim each --complication all":   "cannot be combined with",
		"data-lost --victim each --input {survivor}":     "{survivor} has no value",
		"data-lost --victim each --env GOOD={survivor}a": "{survivor} has no value",
		"held --victim each":                             "documented procedure names specific hosts",
	} {
		s, code := withDisasters(t, "run "+line+onSample)
		if code != exitBroke || len(s.options) > 0 || !strings.Contains(s.stderr.String(), want) {
			t.Errorf("%s: got exit %d and %s, want a refusal with %q", line, code, s.stderr.String(), want)
		}
	}
}

func TestASurpriseDrawsEveryVictim(t *testing.T) {
	drawn := map[string]bool{}
	for seed := range int64(30) {
		var o gameDayOptions
		o.drill.Seed, o.drill.Cluster = seed, filepath.Join("..", "..", "fixtures", "clusters", "tls")
		o.drawVictims(scenarios.Disasters()[0])
		drawn[strings.Join(o.victims, ",")] = true
	}
	if got, want := fmt.Sprint(drawn), "map[db-1,db-2:true db-1,db-3:true db-2,db-3:true]"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
