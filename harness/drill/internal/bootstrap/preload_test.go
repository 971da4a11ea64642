package bootstrap

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site/sitetest"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/dataset"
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
		"few keys":   {Preload{Generated: dataset.Spec{Keys: 1000}}, []string{"x=1"}, "x=1"},
		"many keys":  {Preload{Generated: dataset.Spec{Keys: 3 << 20}}, []string{"x=1"}, "x=1 quota-backend-bytes=4328521728"},
		"a file":     {Preload{From: large}, nil, "quota-backend-bytes=8589934592"},
		"one's own":  {Preload{From: large}, []string{"quota-backend-bytes=7"}, "quota-backend-bytes=7"},
		"not a file": {Preload{From: large + "r"}, nil, "error"},
	} {
		s := sitetest.Build(t, 0)
		s.Cluster.Args, s.Said, c.plan.Generated.ValueSize = c.args, nil, 512
		err := (&Cluster{Site: s.Site, Plan: c.plan}).SetQuota(t.Context(), 0)
		got := strings.Join(s.Cluster.Args, " ")
		if err != nil {
			got = "error"
		}
		if got != c.want || (len(s.Said) > 0) != (len(s.Cluster.Args) > len(c.args)) {
			t.Errorf("%s: flags %q, want %q; said %q, %v", name, got, c.want, s.Said, err)
		}
	}
}
