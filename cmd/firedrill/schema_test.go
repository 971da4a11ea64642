package main

import (
	"os"
	"testing"

	. "github.com/onsi/gomega"
	"github.com/santhosh-tekuri/jsonschema/v6"
	"go.yaml.in/yaml/v3"

	"github.com/etcd-firedrill/firedrill/harness/cli"
)

const planWithAnchors = `cluster: ../cluster
rate: 50
disasters:
  quorum-lost: &restore
    runbook: restore.sh
    input: [yes, 007]
  data-lost:
    <<: *restore
    input: no
    rate: 60
    complication: backup-missing
`

// This test is not in harness/cli, whose test program starts hundreds of times, because the validator is slow to initialize.
func TestPlansFitTheSchemaOfInit(t *testing.T) {
	g := NewWithT(t)
	t.Chdir(t.TempDir())
	t.Setenv("FIREDRILL_CONFIG", os.DevNull)
	g.Expect(cli.Main([]string{"init"}, manual)).To(BeZero())
	schema, err := jsonschema.NewCompiler().Compile("firedrill.schema.json")
	g.Expect(err).NotTo(HaveOccurred())
	example, err := os.ReadFile("firedrill.yaml")
	g.Expect(err).NotTo(HaveOccurred())

	for text, want := range map[string]bool{
		string(example): true, planWithAnchors: true, planWithAnchors + "rat: 1": false, "disasters: {data-lost: {}}": false,
	} {
		var plan any
		g.Expect(yaml.Unmarshal([]byte(text), &plan)).To(Succeed())
		if err := schema.Validate(plan); (err == nil) != want {
			t.Errorf("got %v, want valid = %t, for\n%s", err, want, text)
		}
	}
}
