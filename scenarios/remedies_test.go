package scenarios_test

import (
	"compress/gzip"
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
)

// The words by which a remedy asks for something that depends on a quorum.
var (
	changesMembers   = regexp.MustCompile(`member (add|remove|update|promote)\b|Remove the old member|Add each missing member`)
	beginsNewCluster = regexp.MustCompile(`(^|, |\bor |\band )([Rr]estore (a|the|on|with|into)|[Ff]orce a new|Restart the survivor)|Stop etcd on (every|all)`)
	noNewCluster     = regexp.MustCompile(`Do not restore [^.]*\. ?|Restore the (paths|keys)\b`) // phrases that only resemble such advice
)

// askedCalls are the words by which a remedy asks for a call, with that call's subcommand and an argument. A remedy that only
// names a call, to correct it, begins with other words.
var askedCalls = []struct{ words, subcommand, arg string }{
	{"Run etcdctl member remove", "member remove", ""},
	{"Remove the old member", "member remove", ""},
	{"Add the member with", "member add", ""},
	{"run etcdctl alarm disarm", "alarm disarm", ""},
	{"Run etcdctl defrag --cluster", "defrag", "--cluster"},
	{"Compact, ", "compaction", ""},
	{"reset-failed", "reset-failed", ""},
	{"--no-block", "start", "--no-block"},
	{"--bump-revision", "snapshot restore", "--bump-revision"},
	{"--wal-dir", "snapshot restore", "--wal-dir"},
	{"use chown -R", "", "-R"},
}

// whyUnhelpful returns why a remedy cannot help in a drill, or "". It reads the remedy as an operator does.
func whyUnhelpful(ev *harness.Evidence, remedy string) string {
	_, lost := ev.At(harness.QuorumLost)
	serves := slices.ContainsFunc(ev.After, func(v harness.MemberView) bool { return v.Serves })
	spared := slices.DeleteFunc(slices.Clone(ev.BornHosts), func(host string) bool {
		return slices.ContainsFunc(ev.Faults, func(f harness.FaultRecord) bool { return slices.Contains(f.Hosts, host) })
	})
	kept := !lost && 2*len(spared) > len(ev.BornHosts)
	regained := serves || slices.ContainsFunc(ev.Effects, func(e harness.StepEffect) bool { return e.Object == harness.ObjectMember }) ||
		slices.ContainsFunc(ev.Starts, func(s harness.HostStart) bool { return s.EtcdStart != nil && s.Forced })
	switch {
	case changesMembers.MatchString(remedy) && !kept && !regained:
		return "it needs a quorum, which is gone"
	case beginsNewCluster.MatchString(noNewCluster.ReplaceAllString(remedy, "")) && kept && len(spared) < len(ev.BornHosts) && ev.Deletion == nil:
		return "it throws away a quorum"
	}
	for _, asked := range askedCalls {
		for _, c := range ev.Calls {
			if strings.Contains(remedy, asked.words) && c.Subcommand == asked.subcommand && (asked.arg == "" || slices.Contains(c.Args, asked.arg)) {
				return "the runbook follows it already: " + c.Text
			}
		}
	}
	return ""
}

func expectHelpfulRemedy(report reports.Report) {
	GinkgoHelper()
	if c := report.Cause; c != nil {
		Expect(whyUnhelpful(evidenceOf(GinkgoT(), report), c.Remedy)).To(BeEmpty(), "%s has the remedy: %s", c.ID, c.Remedy)
	}
}

// Each case makes the same assertion about its own drill.
func TestRemediesOfTheDiagnosesOwnRecordingsHelp(t *testing.T) {
	g := NewWithT(t)
	paths, _ := filepath.Glob("../reports/internal/diagnosis/testdata/*.json.gz")
	g.Expect(paths).NotTo(BeEmpty())
	for _, path := range paths {
		file, err := os.Open(path)
		g.Expect(err).NotTo(HaveOccurred())
		text, err := gzip.NewReader(file)
		g.Expect(err).NotTo(HaveOccurred())
		var r struct {
			Evidence *harness.Evidence
			Findings []harness.Finding
			Changes  []harness.Change
		}
		g.Expect(json.NewDecoder(text).Decode(&r)).To(Succeed())
		g.Expect(file.Close()).To(Succeed())
		if c := reports.Diagnose(r.Evidence, reports.Report{Verdict: harness.Violated, Findings: r.Findings, Changes: r.Changes}); c != nil {
			if why := whyUnhelpful(r.Evidence, c.Remedy); why != "" {
				t.Errorf("%s: %q does not help: %s", filepath.Base(path), c.Remedy, why)
			}
		}
	}
}
