package download

import (
	"crypto/sha256"
	"fmt"
	"net/http"
	"os"
	"path"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
)

// etcdRelease returns the files of a release whose programs hold their own paths in the archive, and the archive's path.
func etcdRelease(t *testing.T, version string, programs ...string) (_ mirror, archive string) {
	dir := "etcd-v" + version + "-linux-" + runtime.GOARCH
	var names []string
	for _, program := range programs {
		names = append(names, dir+"/"+program)
	}
	archive = "/release/v" + version + "/" + dir + ".tar.gz"
	content := archiveWith(t, names...)
	sums := fmt.Sprintf("%064d  etcd-v%s-darwin-amd64.zip\n%x  %s.tar.gz\n", 0, version, sha256.Sum256([]byte(content)), dir)
	return mirror{archive: content, path.Dir(archive) + "/SHA256SUMS": sums}, archive
}

func TestEtcdIsDownloadedOnceForAllItsPrograms(t *testing.T) {
	for version, want := range map[string][]string{"3.4.37": {"etcd", "etcdctl"}, "3.6.0": {"etcd", "etcdctl", "etcdutl"}} {
		t.Run(version, func(t *testing.T) {
			files, _ := etcdRelease(t, version, want...)
			var requests atomic.Int32
			r, _ := serve(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				requests.Add(1)
				files.ServeHTTP(w, r)
			}))
			for range 2 {
				dir, err := Etcd{Version: version, Mirror: r.Mirror}.Fetch(t.Context(), t.Logf)
				if err != nil {
					t.Fatal(err)
				}
				var got []string
				entries, _ := os.ReadDir(dir)
				for _, entry := range entries {
					content, _ := os.ReadFile(filepath.Join(dir, entry.Name()))
					got = append(got, path.Base(string(content)))
				}
				if !slices.Equal(got, want) {
					t.Errorf("the cache has %q, want %q", got, want)
				}
			}
			if got := requests.Load(); got != 2 {
				t.Errorf("got %d requests, want one for the checksums and one for the archive", got)
			}
		})
	}
}

func TestUnverifiedEtcdIsNotKept(t *testing.T) {
	const sums = "/release/v3.5.21/SHA256SUMS"
	for want, damage := range map[string]func(files mirror, archive string){
		"SHA256SUMS: 404 Not Found\nhint: check that this version":           func(files mirror, _ string) { delete(files, sums) },
		"invalid SHA-256 checksum":                                           func(files mirror, _ string) { files[sums] = "<html>" },
		"no checksum is listed for etcd-v3.5.21-linux-":                      func(files mirror, _ string) { files[sums] = strings.ReplaceAll(files[sums], "linux", "windows") },
		"was discarded; try again, or use another server with --etcd-mirror": func(files mirror, archive string) { files[archive] += "x" },
	} {
		files, archive := etcdRelease(t, "3.5.21", "etcd", "etcdctl", "etcdutl")
		damage(files, archive)
		r, _ := serve(t, files)
		etcd := Etcd{Version: "3.5.21", Mirror: r.Mirror}
		_, err := etcd.Fetch(t.Context(), t.Logf)
		if got := fmt.Sprint(err); !strings.Contains(got, want) || strings.Contains(got, "secret") {
			t.Errorf("got %q, want %q and no password", got, want)
		}
		if _, missing, _ := etcd.Cached(); len(missing) != 3 {
			t.Errorf("after %q the cache lacks only %q, want it empty", want, missing)
		}
	}
}
