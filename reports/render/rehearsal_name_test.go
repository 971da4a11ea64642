package render_test

import (
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/render"
)

// What was chosen is named by where it lies, however that was asked for.
func TestRehearsedBackupIsNamedByItsFullPath(t *testing.T) {
	for want, from := range map[string]reports.RehearsedSource{
		"s3://b/etcd/a.db":       {Location: "s3://b/etcd/", Object: "a.db"},
		"s3://b/etcd//slip.db":   {Location: "s3://b/etcd//", Object: "/slip.db"},
		"s3://b/etcd/etcd-2.db":  {Location: "s3://b/etcd/etcd-*", Object: "etcd-2.db"},
		"s3://b/etcd-2.db":       {Location: "s3://b/etcd-*", Object: "etcd-2.db"},
		"s3://b/nightly/star*":   {Location: "s3://b/nightly/star*"}, // nothing was chosen
		"/var/backups/prod-1.db": {Location: "/var/backups/prod-*", Object: "prod-1.db"},
		"rclone:azure:a.db":      {Location: "rclone:azure:", Object: "a.db"},
		"rclone:azure:etcd-1.db": {Location: "rclone:azure:etcd-*", Object: "etcd-1.db"},
		"backups-*/newest.db":    {Location: "backups-*", Object: "newest.db"},
		"/var/backups/etcd-2.db": {Location: "/var/backups/etcd-2.db"},
		"/var/backups/etcd/b.db": {Location: "/var/backups/etcd", Object: "b.db"},
	} {
		if got := (render.Style{}).Rehearsal(reports.Rehearsal{Source: from}); !strings.Contains(got, "  "+want+" on ") {
			t.Errorf("%+v is called %q, want %q", from, strings.SplitN(got, "\n", 2)[0], want)
		}
	}
}

func TestOnlyEventsAreNamedInTheLastLines(t *testing.T) {
	for _, want := range []bool{true, false} {
		text := (render.Style{}).Rehearsal(reports.Rehearsal{OnlyEvents: want, Source: reports.RehearsedSource{Bytes: 1, SHA256: "0a"}})
		_, after, got := strings.Cut(text, "only Kubernetes Events")
		if got != want || strings.Count(after, "\n") > 6 {
			t.Errorf("got:\n%s\nwant Events in the last six lines: %v", text, want)
		}
	}
}
