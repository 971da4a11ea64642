package drilltest_test

import (
	"testing"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/cmd/firedrill/drilltest"
	"github.com/etcd-firedrill/firedrill/harness/drill"
)

func TestMain(m *testing.M) { drilltest.Main(m) }

var _ = It("replaces a lost member", func(ctx SpecContext) {
	scenario := drilltest.Scenario(GinkgoT(), "member-lost", "testdata/replace-member.sh")
	report := drilltest.Run(ctx, GinkgoT(), scenario, drill.Options{
		Cluster: "systemd", // or the directory with your nodes' files
		Victims: []string{"m2"},
		Runbook: drill.RunbookOptions{Args: []string{"{victim}", "{survivor}"}},
	})
	Expect(report.Loss.LostWrites).To(BeZero())
})
