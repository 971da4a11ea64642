package drill_test

import (
	"fmt"
	"log"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill"
)

// This program judges the stored evidence of a drill, and prints the checks that did not pass. It needs no cluster.
func ExampleRejudge() {
	report, err := drill.Rejudge("firedrill-runs/latest")
	if err != nil {
		log.Fatal(err) // the evidence is missing or damaged
	}

	for _, finding := range report.Findings {
		if finding.Verdict != harness.Held {
			fmt.Println(finding.Verdict.Word(), finding.Check, finding.Detail)
		}
	}
	fmt.Println("verdict:", report.Verdict.Word())
}
