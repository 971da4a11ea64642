package results

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness/cli/internal/outfile"
	"github.com/etcd-firedrill/firedrill/harness/internal/backup/s3server"
	"github.com/etcd-firedrill/firedrill/reports"
)

// A drill is found in the same way in a file, on standard input, in a directory and in a bucket.
func TestEveryLocationIsRead(t *testing.T) {
	server, endpoint, err := s3server.Start(t.TempDir(), "results")
	if err != nil {
		t.Fatal(err)
	}
	defer server.Close()
	t.Setenv("AWS_ENDPOINT_URL_S3", endpoint)
	t.Setenv("AWS_ACCESS_KEY_ID", server.Credentials().AccessKey)
	t.Setenv("AWS_SECRET_ACCESS_KEY", server.Credentials().SecretKey)
	t.Chdir(t.TempDir())

	report := func(id string) string {
		return fmt.Sprintf(`{"schema":1,"drill":%q,"scenario":"s","runtime":"process","verdict":"held"}`, id)
	}
	if err := errors.Join(os.MkdirAll("runs/week/1", 0o700), os.Symlink("week/1", "runs/latest")); err != nil {
		t.Fatal(err)
	}
	for path, text := range map[string]string{
		"file.json": report("file"), "runs/week/1/report.json": report("directory"), "s3://results/job/0.json": report("bucket"), "s3://results/job/0.html": "<p>",
	} {
		if err := (outfile.File{Path: path}).Edit(func(string) (string, error) { return text, nil }); err != nil {
			t.Fatal(err)
		}
	}
	files, err := Read(t.Context(), strings.NewReader(report("stdin")), []string{"file.json", "-", "runs", "runs/latest", "s3://results/"}, Report)
	if err != nil {
		t.Fatal(err)
	}
	drills, err := Drills(files, func(reports.Report) error { return nil })
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for i, d := range drills {
		got = append(got, d.Drill+" "+files[i].Name)
	}
	if want := []string{"file file.json", "stdin -", "directory runs/week/1/report.json", "bucket s3://results/job/0.json"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	if _, err := Read(t.Context(), nil, []string{"s3://results/other"}, Report); err == nil {
		t.Error("a path without reports is accepted")
	}
}
