package extract

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness/internal/backup/store"
)

func TestABucketGivesTheNewestBackupWithWhatIsMissing(t *testing.T) {
	t.Parallel()
	s := startServer(t, "")
	files := map[string]string{}
	listing := ""
	keep := func(name string) {
		files[name] = s.save()
		info, err := os.Stat(files[name])
		must(t, err)
		listing += fmt.Sprintf("<Contents><Key>etcd/%s</Key><Size>%d</Size><LastModified>2026-01-0%dT00:00:00Z</LastModified></Contents>", name, info.Size(), len(files))
	}
	s.put("/app/a", "1")
	keep("oldest.db")
	s.put("/app/b", "1")
	keep("before.db")
	s.deletePrefix("/app/")
	keep("after.db")
	s.compact()

	bucket := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case r.URL.Query().Has("location"):
			fmt.Fprint(w, "<LocationConstraint/>")
		case r.URL.Query().Has("prefix"):
			fmt.Fprint(w, "<ListBucketResult>", listing, "</ListBucketResult>")
		default:
			http.ServeFile(w, r, files[path.Base(r.URL.Path)])
		}
	}))
	t.Cleanup(bucket.Close)
	o := Options{Backup: "s3://backups/etcd/", Against: s.save(), Prefixes: []string{"/app/"}}
	o.Query.S3 = store.Options{Endpoint: bucket.URL, Credentials: store.Credentials{AccessKey: "key", SecretKey: "secret"}}
	wantText(t, extracted(t, o).Text(), "before.db in s3://backups/etcd/", "Wrote 2 keys")
}
