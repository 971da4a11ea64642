package scenarios_test

import (
	"os"
	"slices"
	"sync"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"go.yaml.in/yaml/v3"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
)

// ruledOutBy returns, by cause, the checks that contradict it if they pass.
var ruledOutBy = sync.OnceValue(func() map[string][]string {
	text, err := os.ReadFile("../reports/internal/checkdoc/causes.yaml")
	Expect(err).NotTo(HaveOccurred())
	var sections []struct {
		Causes []struct {
			Cause  string
			Checks []string `yaml:"ruled-out-by"`
		}
	}
	Expect(yaml.Unmarshal(text, &sections)).To(Succeed())

	checks := map[string][]string{}
	for _, s := range sections {
		for _, c := range s.Causes {
			checks[c.Cause] = c.Checks
		}
	}
	return checks
})

// expectNoContradiction fails if a passed check rules out the drill's cause, or if the cause would outlast such a check.
func expectNoContradiction(report reports.Report) {
	GinkgoHelper()
	if report.Cause == nil {
		return
	}
	id := report.Cause.ID
	for _, check := range ruledOutBy()[id] {
		Expect(report.Findings).NotTo(ContainElement(And(HaveField("Check", check), HaveField("Verdict", harness.Held))), "the cause is %s", id)

		passed := report
		passed.Findings = append(slices.Clone(report.Findings), harness.Finding{Check: check, Verdict: harness.Held})
		Expect(reports.Diagnose(evidenceOf(GinkgoT(), report), passed)).To(Or(BeNil(), Not(HaveField("ID", id))), "%s has passed", check)
	}
}
