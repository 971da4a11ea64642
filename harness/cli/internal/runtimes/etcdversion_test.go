package runtimes

import (
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/fixtures/embedded"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/download"
)

func TestAFailedConnectionToTheMirrorSuggestsEtcdBin(t *testing.T) {
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	mirror := httptest.NewServer(nil)
	mirror.Close()

	err := Options{Etcd: download.Etcd{Version: "3.5.16", Mirror: mirror.URL}}.FetchEtcd(t.Context(), t.Logf)
	if err == nil || !strings.Contains(err.Error(), "etcd-bin") {
		t.Errorf("got %v, want a hint at etcd-bin", err)
	}
}

func TestAFailedDownloadSuggestsTheBuiltInEtcd(t *testing.T) {
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	empty := httptest.NewServer(nil)
	defer empty.Close()
	closed := httptest.NewServer(nil)
	closed.Close()

	for _, mirror := range []string{empty.URL, closed.URL} {
		err := Options{Etcd: download.Etcd{Version: "3.5.16", Mirror: mirror}}.FetchEtcd(t.Context(), t.Logf)
		if want := "pass --etcd-version " + embedded.Version; err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want the hint %q", err, want)
		}
	}
}
