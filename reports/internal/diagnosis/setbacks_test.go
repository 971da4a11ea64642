package diagnosis

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
)

func TestSetbacksUseOnlyDiagnosesOfTheTable(t *testing.T) {
	known := lists.Map(table, func(r row) string { return r.id })
	for _, ids := range []string{ofExit, ofSilence, ofAnyCommand, ofRestore, ofMemberChange, manyReasons} {
		NewWithT(t).Expect(strings.Fields(ids)).To(HaveEach(BeElementOf(known)))
	}
}

// Each recorded runbook stands for a team that made the same mistake. No promise counts as violated, so a setback must follow
// from the course of the recovery.
func TestRecordedMistakesAreSetbacksWithoutAVerdict(t *testing.T) {
	g := NewWithT(t)
	paths, _ := filepath.Glob("testdata/*.json.gz")
	var got strings.Builder
	for _, path := range paths {
		ev := read(g, path).Evidence
		end := ev.Marks[harness.Collected]
		ev.GameDay = &harness.GameDayRecord{Ended: harness.Deed{At: end}, Checkpoints: []harness.Checkpoint{{
			From: ev.Marks[harness.ProcedureEnded], To: end,
			Members: ev.After, Site: ev.Site, Peerings: ev.Peerings, FlawedCertificates: ev.FlawedCertificates,
		}}}
		fmt.Fprintln(&got, filepath.Base(path))
		for _, s := range Setbacks(ev, nil, nil, nil) {
			fmt.Fprintf(&got, "  %s [%s] %.40q: %.80q\n", s.Kind, s.ID, s.Command, s.Text)
		}
	}
	if *update {
		g.Expect(os.WriteFile("testdata/setbacks.txt", []byte(got.String()), 0o644)).To(Succeed())
	}
	want, err := os.ReadFile("testdata/setbacks.txt")
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(got.String()).To(Equal(string(want)))
}
