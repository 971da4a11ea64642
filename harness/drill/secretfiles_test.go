package drill

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/secretfiles"
)

func TestFilesAreSearchedForSecrets(t *testing.T) {
	for name, c := range map[string]struct {
		path   string
		offset int
		want   string
	}{
		"across two parts":      {"all.yml", secretfiles.PartSize - 16, "***"},
		"after the first part":  {"all.yml", secretfiles.PartSize + 16, "***"},
		"a collection's role":   {"ansible_collections/a/b/roles/c/defaults/main.yml", 0, "***"},
		"a collection's manual": {"ansible_collections/a/b/docs/example.yml", 0, "Marble-Gate"},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			path := filepath.Join(dir, c.path)
			if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
				t.Fatal(err)
			}
			if err := os.WriteFile(path, []byte(strings.Repeat("# a\n", c.offset/4)+"api_key: Marble-Gate\n"), 0o600); err != nil {
				t.Fatal(err)
			}
			if got := new(plan).newMasker(Options{Cluster: dir}).Known("Marble-Gate"); got != c.want {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}

// A cause is found by comparing the URLs in commands and messages with those of the members.
func TestAMembersURLStaysVisible(t *testing.T) {
	p := plan{layout: &layout.Cluster{Members: []layout.Member{{PeerURL: "https://db-1:2380", ClientURL: "https://db-1:2379"}}}}
	for url, want := range map[string]string{
		"https://db-1:2380":  "https://db-1:2380",
		"https://db-1:2379":  "https://db-1:2379",
		"https://vault:8200": "***",
	} {
		masker := p.newMasker(Options{})
		masker.LearnSecret("ADDRESS", url)
		if got := masker.Known(url); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
