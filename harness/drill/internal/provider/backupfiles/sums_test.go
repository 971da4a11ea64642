//go:build linux

package backupfiles

import (
	"context"
	"crypto/sha256"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness"
)

// cachingHost runs scripts on this machine, and keeps their checksums in a directory.
type cachingHost struct{ directoryHost }

func (h cachingHost) Exec(ctx context.Context, argv []string, s harness.Streams) (int, error) {
	cmd := exec.CommandContext(ctx, argv[0])
	for _, arg := range argv[1:] {
		cmd.Args = append(cmd.Args, strings.ReplaceAll(arg, "/dev/shm/firedrill", h.root+"/"))
	}
	cmd.Stdout = s.Out
	return 0, cmd.Run()
}

func TestALargeFileIsReadAgainOnlyAfterAChange(t *testing.T) {
	g := NewWithT(t)
	h := cachingHost{directoryHost{root: t.TempDir()}}
	dir := t.TempDir()
	file := filepath.Join(dir, "a backup.db")
	content := make([]byte, 17<<20)
	g.Expect(os.WriteFile(file, content, 0o600)).To(Succeed())

	g.Expect(RememberSum(t.Context(), h, file, "remembered")).To(Succeed())
	g.Expect(List(t.Context(), h, dir, 1, "")).To(Equal(map[string]string{file: "remembered"}))

	content[0] = 1
	g.Expect(os.WriteFile(file, content, 0o600)).To(Succeed())
	for range 2 {
		g.Expect(List(t.Context(), h, dir, 1, "")).To(Equal(map[string]string{file: fmt.Sprintf("%x", sha256.Sum256(content))}))
	}
}
