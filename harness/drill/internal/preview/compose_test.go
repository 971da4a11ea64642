package preview_test

import (
	"os"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/fixtures/debian"
	"github.com/etcd-firedrill/firedrill/fixtures/testdata/needs"
	"github.com/etcd-firedrill/firedrill/harness/container"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook"
)

func TestRealHostsComposeNamesAMisspeltKey(t *testing.T) {
	needs.Declare(t, needs.Docker, needs.Slow)
	images := container.Options{BaseImage: debian.BaseImage(t)}
	enter(t, "-- book/run.sh --\ntrue\n")
	must(t, layout.Write("stack", "docker"))
	must(t, os.WriteFile("stack/m2/opt/etcd/docker-compose.override.yml", []byte("services: {etcd: {portz: []}}"), 0o644))

	cluster, err := layout.Load("./stack", 0, nil)
	must(t, err)
	rt, err := container.New(t.Context(), images)
	must(t, err)
	_, err = rt.ForRealHosts(t.Context(), cluster) // it builds the image with Compose
	must(t, err)

	const want = "portz is not allowed: m2\n"
	if got := warnings(t, images, "./stack", "book/run.sh", runbook.Options{}); !strings.HasSuffix(got, want) || strings.Count(got, "\n") != 1 {
		t.Errorf("got %q, want one warning that ends with %q", got, want)
	}
}
