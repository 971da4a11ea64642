package appcheck

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/password/withhold"
)

func TestJournalsHaveTheLastErrorAndNoSecret(t *testing.T) {
	const ofUnit = `1000.0
900
960.000000 patroni[7]: ERROR: too early
985.500000 patroni[7]: ERROR: no login with made-up-secret
           because of an exception about Xq7Lm2Vt9Kp4Rw
990.000000 patroni[7]: INFO: waiting on etcd
991.000000 systemd[1]: patroni.service: Failed with result 'exit-code'.
`
	const ofContainer = "1000.0\n\n1970-01-01T00:16:00.000000000Z FATAL: too early\n"
	shell := func(_ context.Context, command string, _ time.Duration) (harness.Output, error) {
		switch {
		case strings.Contains(command, "gone"):
			return harness.Output{ExitCode: 1}, nil
		case strings.Contains(command, "docker"):
			return harness.Output{Stdout: ofContainer}, nil
		}
		return harness.Output{Stdout: ofUnit}, nil
	}
	host := layout.Member{Hostname: "pg-1", Services: []layout.Service{{Unit: "patroni.service"}}, Container: &layout.Container{Siblings: []string{"web", "gone"}}}

	synctest.Test(t, func(t *testing.T) {
		g := NewWithT(t)
		recorder := newRecorder(t)
		recorder.Output = withhold.ForSecrets(time.Now())
		g.Expect(RecordJournals(t.Context(), recorder, shell, host, harness.AfterRecovery, -30*time.Second)).To(Succeed())

		const file = "journals/after-recovery/pg-1-patroni.log"
		g.Expect(recorder.Withhold(recorder.Evidence()).Journals).To(HaveExactElements(
			And(HaveField("File", file), HaveField("Unrestarted", true), HaveField("ErrorAt", -14500*time.Millisecond),
				HaveField("LastError", HavePrefix("because of an exception about "+withhold.PlaceholderStart))),
			And(HaveField("Unit", "web"), HaveField("Unrestarted", false), HaveField("LastError", "")),
		))
		log, err := os.ReadFile(filepath.Join(recorder.Dir, file))
		g.Expect(string(log), err).To(And(ContainSubstring("waiting on etcd"), Not(ContainSubstring("made-up-secret")), Not(ContainSubstring("Xq7Lm2Vt9Kp4Rw"))))
	})
}

func TestAJournalSaysWhenItsUnitWasStopped(t *testing.T) {
	for state, want := range map[string]time.Duration{"900": 0, "stopped ": 0, "stopped 1005.000000 pg-1 systemd[1]: Stopped patroni.service.": 5 * time.Second} {
		synctest.Test(t, func(t *testing.T) {
			shell := func(context.Context, string, time.Duration) (harness.Output, error) {
				return harness.Output{Stdout: "1000.0\n" + state + "\n"}, nil
			}
			g := NewWithT(t)
			recorder := newRecorder(t)
			host := layout.Member{Hostname: "pg-1", Services: []layout.Service{{Unit: "patroni.service"}}}
			g.Expect(RecordJournals(t.Context(), recorder, shell, host, harness.AfterRecovery, 0)).To(Succeed())
			g.Expect(recorder.Evidence().Journals).To(ConsistOf(HaveField("StoppedAt", want)), state)
		})
	}
}
