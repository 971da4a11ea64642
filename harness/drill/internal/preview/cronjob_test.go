//go:build linux

package preview_test

import (
	"context"
	"fmt"
	"io/fs"
	"os"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness/container"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/preview"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

func TestACronJobGetsWarningsAboutItsImages(t *testing.T) {
	withoutEngine(t)
	const manifest = "backup/cronjob.yaml"
	for name, c := range map[string]struct{ from, to, want string }{
		"the sample":      {},
		"a missing image": {"backup-tools:latest", "other", "your Docker engine lacks the image example.org/other [backup/cronjob.yaml:29]"},
	} {
		t.Run(name, func(t *testing.T) {
			sample, dir := os.DirFS("../../../../fixtures/clusters/cronjob"), t.TempDir()
			must(t, os.CopyFS(dir, sample))
			text, err := fs.ReadFile(sample, manifest)
			must(t, err)
			t.Chdir(dir)
			must(t, os.WriteFile(manifest, []byte(strings.Replace(string(text), c.from, c.to, 1)), 0o600))
			cluster, err := layout.Variant{Nodes: true}.Load(".", 0, nil)
			must(t, err)
			got := ""
			container.Options{}.Inspect(t.Context(), cluster, func(images realhost.Images) {
				images.Lacks = func(context.Context, string) bool { return true }
				for _, w := range preview.Review(t.Context(), withVersion(cluster), nil, images).Warnings {
					got += fmt.Sprintf("%s %s %s", w.Problem, w.Items[0].Name, w.Items[0].Places)
				}
			})
			if !strings.Contains(got, c.want) || c.want == "" && got != "" {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}
