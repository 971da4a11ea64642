package cli

import (
	"os"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/planfile"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wholefile"
)

func TestAChangeOfALargeVerifyProgramOutdatesTheRehearsal(t *testing.T) {
	s := newReadyApp(t)
	writeInput(t, planfile.Name, smallPlan+"rehearse: {verify: ./verify}\n")
	install := func(start string) {
		writeInput(t, "verify", start)
		s.must(os.Chmod("verify", 0o700))
		s.must(os.Truncate("verify", wholefile.MaxBytes+1))
	}

	install("one")
	s.call("rehearse", exitHeld)
	s.call("status", exitHeld)
	install("two")
	s.call("status", exitInconclusive, "rehearsal: verify")
}
