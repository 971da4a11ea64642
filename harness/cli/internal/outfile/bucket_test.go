package outfile

import (
	"errors"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness/internal/backup/s3server"
)

// A file in a bucket is replaced, and has the same name whether or not the value of a manifest ends in a slash.
func TestFileInABucketIsReplaced(t *testing.T) {
	server, endpoint, err := s3server.Start(t.TempDir(), "results")
	if err != nil {
		t.Fatal(err)
	}
	defer server.Close()
	t.Setenv("AWS_ENDPOINT_URL_S3", endpoint)
	t.Setenv("AWS_ACCESS_KEY_ID", server.Credentials().AccessKey)
	t.Setenv("AWS_SECRET_ACCESS_KEY", server.Credentials().SecretKey)

	for _, at := range []string{"s3://results/path/first/0.json", "s3://results/path//first/0.json", "s3://results/0.json"} {
		p := File{Name: "--report", Path: at}
		if text, err := p.Read(); at != "s3://results/path//first/0.json" && (err != nil || len(text) > 0) {
			t.Errorf("%s is %q before it was written: %v", at, text, err)
		}
		if err := p.Check(); err != nil {
			t.Error(err)
		}
		if err := p.Write(writerOf(metrics + at)); err != nil {
			t.Error(err)
		}
		if text, err := p.Read(); err != nil || string(text) != metrics+at {
			t.Errorf("%s is %q: %v", at, text, err)
		}
	}
	old := File{Path: "s3://results/0.json"}
	if err := errors.Join(old.Clear(), old.Clear()); err != nil {
		t.Error(err)
	}
	if text, err := old.Read(); err != nil || text != nil {
		t.Errorf("got %q and the error %v, want no object", text, err)
	}

	backup := File{Path: "s3://results/backup.db"}
	if err := backup.Write(writerOf(strings.Repeat("x", 2*startSize))); err != nil {
		t.Fatal(err)
	}
	for _, err := range []error{backup.Check(), backup.Clear(), backup.Write(writerOf(metrics))} {
		if err == nil || !strings.Contains(err.Error(), "firedrill did not write it") {
			t.Errorf("got the error %v, want a refusal to replace the backup", err)
		}
	}
	for _, at := range []string{"s3://", "s3://results", "s3://results/first/"} {
		if err := (File{Path: at}).Check(); err == nil {
			t.Errorf("%s names an object", at)
		}
	}
}
