package scope

import (
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

func TestOnlyAGuessedDirectoryExcusesAMissingFile(t *testing.T) {
	const library = `. "$(dirname "$0")/lib.sh"` + "\n"
	cluster := &layout.Cluster{Members: []layout.Member{{Files: []layout.File{{Path: "/srv/kv/prod.yml"}}}}}
	for _, c := range []struct {
		script, missed   string
		installed, given bool
		want             bool
	}{
		{missed: "prod.yml", want: true},
		{missed: "other.yml"},
		{missed: "prod.yml", given: true},
		{script: library, missed: "prod.yml", installed: true, want: true},
		{script: library + "cd /srv", missed: "prod.yml"},
		{script: `cd "$(dirname "$0")"`, missed: "prod.yml", installed: true},
		{script: `cd "$(dirname "$0")/.."`, missed: "/opt/prod.yml", want: true},
	} {
		s := Scope{Cluster: cluster, CopiedTo: "/opt/runbook", Workdir: "/srv/kv/bin", Installed: c.installed, WorkdirGiven: c.given, Calls: CallsIn(c.script)}
		if _, got := s.inOtherDirectory(harness.Lack{Host: "m1", Name: c.missed}); got != c.want {
			t.Errorf("%+v: got %t, want %t", c, got, c.want)
		}
	}
}
