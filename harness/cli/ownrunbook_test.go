package cli

import (
	"slices"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness/cli/internal/batch"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/config"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/option"
	"github.com/etcd-firedrill/firedrill/scenarios"
)

func TestRerunKeepsAllowUnsafeRunbook(t *testing.T) {
	t.Parallel()
	c := (&app{scenarios: scenarios.All}).runCommand(&runOptions{})
	if err := c.ParseFlags([]string{"--runbook", "restore.sh", "--allow-unsafe-runbook"}); err != nil {
		t.Fatal(err)
	}
	var j batch.Job
	j.Options.Flags = config.Words(c.Flags(), option.With(option.NotRerun)...)
	if flags := j.Rerun("process"); !slices.Contains(flags, "--allow-unsafe-runbook=true") {
		t.Errorf("the drill is run again with %q, which would be refused", flags)
	}
}
