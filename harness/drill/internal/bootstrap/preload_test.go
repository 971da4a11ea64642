package bootstrap

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/record"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
)

// Members that are born with more than etcd's default quota have a larger one.
func TestTheQuotaIsRaised(t *testing.T) {
	large := filepath.Join(t.TempDir(), "large.db")
	if err := os.WriteFile(large, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if err := os.Truncate(large, 4<<30); err != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]struct {
		plan Preload
		args []string
		want string
	}{
		"none":       {Preload{}, nil, ""},
		"few keys":   {Preload{Keys: 1000}, []string{"x=1"}, "x=1"},
		"many keys":  {Preload{Keys: 4 << 20}, []string{"x=1"}, "x=1 quota-backend-bytes=4831838208"},
		"a file":     {Preload{From: large}, nil, "quota-backend-bytes=8589934592"},
		"one's own":  {Preload{From: large}, []string{"quota-backend-bytes=7"}, "quota-backend-bytes=7"},
		"not a file": {Preload{From: large + "r"}, nil, "error"},
	} {
		var said []string
		line, err := record.NewTimeline(t.TempDir(), func(e harness.Event) { said = append(said, e.Text) }, func(error) {})
		if err != nil {
			t.Fatal(err)
		}
		book := &record.Book{Timeline: line, Evidence: &harness.Evidence{}}
		c.plan.ValueSize = 512
		d := Cluster{Site: site.New(book, site.Cluster{Args: c.args}, harness.BackupJob{}), Plan: c.plan}
		err = d.SetQuota(0)
		got := strings.Join(d.Evidence.EtcdArgs, " ")
		if err != nil {
			got = "error"
		}
		if got != c.want || (len(said) > 0) != (len(d.Args) > len(c.args)) {
			t.Errorf("%s: flags %q, want %q; said %q, %v", name, got, c.want, said, err)
		}
		if err := line.Close(); err != nil {
			t.Error(err)
		}
	}
}
