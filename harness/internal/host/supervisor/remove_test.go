package supervisor

import (
	"os/exec"
	"testing"
)

func TestRemovalFailsOnlyIfAFileRemains(t *testing.T) {
	const data = "mkdir -p 'a member/snap' && touch 'a member/snap/db'; "
	for name, c := range map[string]struct {
		before string
		fails  bool
	}{
		"no directory":     {"", false},
		"a directory":      {data, false},
		"a mount point":    {data + `rm() { command rm "$2/snap/db"; return 1; }; `, false},
		"a read-only disk": {data + "rm() { return 1; }; ", true},
	} {
		sh := exec.CommandContext(t.Context(), "sh", "-c", c.before+RemoveScript("a member"))
		sh.Dir = t.TempDir()
		if out, err := sh.CombinedOutput(); (err != nil) != c.fails {
			t.Errorf("%s: got %v, want a failure: %v\n%s", name, err, c.fails, out)
		}
	}
}
