package main

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/pflag"

	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/option"
	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/planfile"
)

func TestChecksumsCannotConfirmAPasswordFromAFlag(t *testing.T) {
	for flag, prefix := range map[string]string{"arg": "--password=", "set": "PASSWORD=", "input": ""} {
		for _, isInPlan := range []bool{false, true} {
			checksums := func(password string) map[string]string {
				r := planRun{command: option.Test, flags: pflag.NewFlagSet("", pflag.ContinueOnError)}
				for _, name := range append(option.Recorded(option.Test), "runbook", "victim") {
					if r.flags.Lookup(name) == nil {
						r.flags.StringArray(name, nil, "")
					}
				}
				if err := r.flags.Set(flag, prefix+password); err != nil {
					t.Fatal(err)
				}
				if isInPlan {
					r.settings = planfile.Settings{flag: {Values: []string{prefix + password}}}
				}
				return r.checksumsOfKeys()
			}
			if differ := !maps.Equal(checksums("Winter24"), checksums("Summer25")); differ != isInPlan {
				t.Errorf("--%s, in the plan: %t: the checksums differ: %t, want %t", flag, isInPlan, differ, isInPlan)
			}
		}
	}
}

func TestChecksumsCannotConfirmAPasswordWithoutTheSalt(t *testing.T) {
	s := newReadyApp(t)
	checksums := func(salt, password string) []string {
		writeInput(t, planfile.Name, salt+smallPlan+"    arg: [--password="+password+"]\n")
		for _, file := range []string{"runbooks/restore.sh", "runbooks/.env", "cluster/all/etc/app.env"} {
			writeInput(t, file, restoreScript+"PASSWORD="+password+"\n")
		}
		plan, err := s.statusPlan(planfile.Name)
		s.must(err)
		b := plan.Drills[0].Batch
		all := slices.AppendSeq([]string{b.Plan, b.RunbookSHA256}, maps.Values(b.Checksums))
		return slices.AppendSeq(all, maps.Values(b.Files))
	}

	stored := checksums("salt: first\n", "Winter24")
	for _, guessedSalt := range []string{"salt: second\n", ""} {
		telling := except(checksums(guessedSalt, "Winter24"), checksums(guessedSalt, "Summer25"))
		if len(telling) == 0 || len(except(telling, stored)) != len(telling) {
			t.Errorf("%q: %v depend on the password; want some, and none of them among %v", guessedSalt, telling, stored)
		}
	}
	s.call("test", exitHeld)
	if got := s.stderr.String(); !strings.Contains(got, "`salt`") {
		t.Errorf("got %q, want a warning about the missing salt", got)
	}
}

func TestResultsStayCurrentWhenAPlanGetsASalt(t *testing.T) {
	s := newReadyApp(t)
	writeInput(t, planfile.Name, "salt: first\n"+smallPlan)
	s.call("status", exitHeld)

	for _, password := range []string{"Winter24", "Summer25"} {
		writeInput(t, "runbooks/restore.conf", "PASSWORD="+password+"\n")
		s.call("status", exitInconclusive, "runbooks/restore.conf")
		s.call("test", exitHeld)
		s.call("status", exitHeld)
	}
}

func TestANewPlanHasASaltAndNoSecret(t *testing.T) {
	p := newPlanApp(t)
	t.Chdir(t.TempDir())
	p.call("init", exitHeld)
	plan, err := p.readPlan(planfile.Name)
	if err != nil || plan.Salt() == "" {
		t.Fatalf("got the salt %q and %v, want a salt", plan.Salt(), err)
	}
	for _, d := range plan.Disasters {
		if file := d.Settings.Value("runbook"); planfile.HasSecret(file) {
			t.Errorf("got a secret in %s, want none", file)
		}
	}
}
