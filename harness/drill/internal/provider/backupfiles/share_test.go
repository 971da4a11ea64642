//go:build linux

package backupfiles

import (
	"context"
	"crypto/sha256"
	"fmt"
	"os/exec"
	"strings"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness"
)

// directoryHost runs the scripts of Share below a directory.
type directoryHost struct {
	harness.Host
	root string
}

func (h directoryHost) Name() string { return h.root }

func (h directoryHost) Exec(ctx context.Context, argv []string, s harness.Streams) (int, error) {
	inRoot := strings.NewReplacer("/var/cache", h.root, "/dev/shm", h.root)
	cmd := exec.CommandContext(ctx, argv[0], argv[1], inRoot.Replace(argv[2]), argv[3], h.root+argv[4])
	cmd.Stdin, cmd.Stdout, cmd.Stderr = s.In, s.Out, s.Err
	return 0, cmd.Run()
}

func TestShareMergesTheChangesOfAllMachines(t *testing.T) {
	g := NewWithT(t)
	newHost := func() harness.Host { return directoryHost{root: t.TempDir()} }
	on := func(h harness.Host, script string) string {
		out, err := inShared(t.Context(), h, "/shelf", "", script)
		g.Expect(err).NotTo(HaveOccurred())
		return out
	}
	server, a, b, replacement := newHost(), newHost(), newHost(), newHost()
	var holders map[Version]harness.Host
	share := func(clients ...harness.Host) (err error) {
		holders, err = Share(t.Context(), "/shelf", server, clients)
		return err
	}

	g.Expect(share(a, b)).To(Succeed())
	on(a, "mkdir day; echo 1 >day/old; echo 2 >same")
	g.Expect(share(a, b)).To(Succeed())
	on(b, "rm -r day; echo 3 >same")
	on(a, "echo 4 >'a b'; ln -s 'a b' latest")
	on(server, "echo 5 >log")
	g.Expect(share(a, b, replacement)).To(Succeed())
	for _, h := range []harness.Host{server, a, b, replacement} {
		g.Expect(on(h, "grep . *")).To(Equal("a b:4\nlatest:4\nlog:5\nsame:3\n"))
	}

	version := func(path, content string) Version {
		return Version{Path: path, SHA256: fmt.Sprintf("%x", sha256.Sum256([]byte(content)))}
	}
	g.Expect(holders).To(And(HaveKeyWithValue(version("/shelf/a b", "4\n"), a), HaveKeyWithValue(version("/shelf/same", "3\n"), b)))

	used := newHost()
	on(used, "touch other")
	g.Expect(share(used)).To(MatchError(ContainSubstring("it contains other files")))
}

func TestShareReadsALargeFileAgainOnlyAfterAChange(t *testing.T) {
	g := NewWithT(t)
	h := directoryHost{root: t.TempDir()}
	const (
		large    = `truncate -s 17M 'a backup'; list; `
		remember = `for sum in ../firedrill-sum-*; do echo remembered >"$sum"; done; list; `
		change   = `echo more >>'a backup'; list`
	)
	g.Expect(inShared(t.Context(), h, "/shelf", "", large+remember+change)).To(
		MatchRegexp(`^\w{64} ./a backup\nremembered ./a backup\n\w{64} ./a backup\n$`))
}
