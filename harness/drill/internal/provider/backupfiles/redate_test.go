//go:build linux

package backupfiles

import (
	"context"
	"os"
	"os/exec"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness"
)

// localHost runs scripts on this machine.
type localHost struct{ harness.Host }

func (localHost) Exec(ctx context.Context, argv []string, s harness.Streams) (int, error) {
	cmd := exec.CommandContext(ctx, argv[0], argv[1:]...)
	cmd.Stdout, cmd.Stderr = s.Out, os.Stderr
	return 0, cmd.Run()
}

func TestRedateChangesWhatARunbookUnpacks(t *testing.T) {
	if _, err := os.Stat("/usr/bin/python3"); err != nil {
		t.Skip("this machine lacks the hosts' Python")
	}
	const (
		prelude = `old='db 2027-03-02' new='db 2027-03-01'; snapshot() { printf '\0 2027-03-02'; }; is_snapshot() { snapshot | cmp - "$1"; }; `
		pack    = "tar --remove-files "
	)
	for name, c := range map[string]struct {
		job, runbook string
		refused      bool
	}{
		"a file":              {job: pack + `-czf a "$old"`, runbook: `tar -xzf a "$new"; is_snapshot "$new"`},
		"a mode and a link":   {job: `chmod 640 "$old"; ln -s "$old" db; ` + pack + `-cf a db*`, runbook: `tar -xpf a; is_snapshot db; test "$(stat -c %a "$new")" = 640`},
		"a directory":         {job: `mv "$old" db; mkdir "$old"; mv db "$old"; ` + pack + `-czf a "./$old"`, runbook: `tar -xzf a "./$new/db"; is_snapshot "$new/db"`},
		"a zip":               {job: `python3 -m zipfile -c a "$old"`, runbook: `python3 -m zipfile -e a .; is_snapshot "$new"`},
		"a checksum inside":   {job: `md5sum "$old" >sums; ` + pack + `-czf a sums "$old"`, runbook: `tar -xzf a; md5sum -c sums; is_snapshot "$new"`},
		"checksums beside it": {job: `sha1sum "$old" >inner; ` + pack + `-czf a "$old"; sha256sum a inner >sums`, runbook: `sha256sum -c sums; tar -xzf a "$new"; sha1sum -c inner`},
		"a nested archive":    {job: pack + `-czf b "$old"; md5sum b >sums; ` + pack + `-cf a sums b`, runbook: `tar -xf a; md5sum -c sums; tar -xzf b "$new"`},
		"no date inside":      {job: `mv "$old" db; ` + pack + `-czf a db; cp a a.sig`, runbook: `cmp a a.sig`},
		"a signature":         {job: pack + `-czf a "$old"; cp a a.sig`, runbook: `cmp a a.sig`, refused: true},
	} {
		t.Run(name, func(t *testing.T) {
			g := NewWithT(t)
			dir := t.TempDir()
			shell := func(script string) {
				cmd := exec.CommandContext(t.Context(), "sh", "-ec", prelude+script)
				cmd.Dir = dir
				out, err := cmd.CombinedOutput()
				g.Expect(err).NotTo(HaveOccurred(), "%s: %s", script, out)
			}
			shell(`snapshot >"$old"; ` + c.job)
			g.Expect(Redate(t.Context(), localHost{}, dir, "2027-03-02", "2027-03-01", []string{"a"})).To(Equal(!c.refused))
			shell(c.runbook)
		})
	}
}
