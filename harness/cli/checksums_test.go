package cli

import (
	"maps"
	"testing"

	"github.com/spf13/pflag"

	"github.com/etcd-firedrill/firedrill/harness/cli/internal/option"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/inputs"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/planfile"
)

func TestChecksumsCannotConfirmAPasswordFromAFlag(t *testing.T) {
	for flag, prefix := range map[string]string{"arg": "--password=", "set": "PASSWORD=", "input": ""} {
		for _, isInPlan := range []bool{false, true} {
			checksums := func(password string) map[string]string {
				r := inputs.Run{Command: option.Test, Flags: pflag.NewFlagSet("", pflag.ContinueOnError)}
				for _, name := range append(option.Recorded(option.Test), "runbook", "victim") {
					if r.Flags.Lookup(name) == nil {
						r.Flags.StringArray(name, nil, "")
					}
				}
				if err := r.Flags.Set(flag, prefix+password); err != nil {
					t.Fatal(err)
				}
				if isInPlan {
					r.Settings = planfile.Settings{flag: {Values: []string{prefix + password}}}
				}
				return r.ChecksumsOfKeys()
			}
			if differ := !maps.Equal(checksums("Winter24"), checksums("Summer25")); differ != isInPlan {
				t.Errorf("--%s, in the plan: %t: the checksums differ: %t, want %t", flag, isInPlan, differ, isInPlan)
			}
		}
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
