package drilltest_test

import (
	"testing"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/fixtures/debian"
	"github.com/etcd-firedrill/firedrill/fixtures/testdata/needs"
)

func TestGinkgoExample(t *testing.T) {
	needs.Declare(t, needs.Docker)
	t.Setenv("FIREDRILL_RUNTIME", "")
	t.Setenv("FIREDRILL_IMAGE", "")
	t.Setenv("FIREDRILL_BASE_IMAGE", debian.BaseImage(t))
	RegisterFailHandler(Fail)
	RunSpecs(t, "runbooks")
}
