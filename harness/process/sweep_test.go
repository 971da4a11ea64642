//go:build linux

package process_test

import (
	"os"
	"path/filepath"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness/internal/system/owner"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/privatedir"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/operator"
	"github.com/etcd-firedrill/firedrill/harness/process"
)

func TestPrivateDirectoryOfAKilledDrillIsRemoved(t *testing.T) {
	sweeps := map[string]func(*testing.T){
		"by the next run": func(t *testing.T) { process.RemoveKilled(t.Context()) },
		"by clean": func(t *testing.T) {
			NewWithT(t).Expect(process.Sweep(t.Context(), "")).To(HaveLen(1))
		},
	}
	for name, sweep := range sweeps {
		t.Run(name, func(t *testing.T) {
			g := NewWithT(t)
			t.Setenv("TMPDIR", t.TempDir())
			living, err := privatedir.Create("living")
			g.Expect(err).NotTo(HaveOccurred())

			// A killed drill leaves the same files as a living one, but nobody holds its lock.
			killed := filepath.Join(owner.DefaultBase(), "killed-data")
			g.Expect(os.WriteFile(filepath.Join(living.Path(), "backup.db"), nil, 0o600)).To(Succeed())
			g.Expect(os.CopyFS(killed, os.DirFS(filepath.Dir(living.Path())))).To(Succeed())

			sweep(t)
			g.Eventually(killed, "1m").ShouldNot(BeADirectory())
			g.Expect(filepath.Join(living.Path(), "backup.db")).To(BeARegularFile())
			g.Expect(living.Remove()).To(Succeed())
		})
	}
}

// The next run removes the containers of a killed drill only if its lock still shows that it was killed.
func TestLockOfKilledRealHostsIsRemovedOnlyByClean(t *testing.T) {
	g := NewWithT(t)
	t.Setenv("TMPDIR", t.TempDir())
	base, err := owner.Base("")
	g.Expect(err).NotTo(HaveOccurred())
	living, err := owner.Claim(base, "living")
	g.Expect(err).NotTo(HaveOccurred())
	defer living.Release(false)

	killed := filepath.Join(base, "killed")
	g.Expect(os.CopyFS(killed, os.DirFS(living.Dir()))).To(Succeed())
	g.Expect(os.Mkdir(filepath.Join(killed, owner.Sockets), 0o700)).To(Succeed())

	g.Expect(process.RemoveKilled(t.Context())).To(BeEmpty())
	g.Expect(process.Sweep(t.Context(), "")).To(HaveLen(1))
	g.Expect(killed).NotTo(BeADirectory())
}

// A drill on pods has no rack on this machine, but its desk has copies of the backups.
func TestStandaloneDeskOfAKilledDrillIsRemovedByTheNextRun(t *testing.T) {
	g := NewWithT(t)
	temp, err := os.MkdirTemp("", "") // t.TempDir is too long for the sockets of a desk
	g.Expect(err).NotTo(HaveOccurred())
	defer os.RemoveAll(temp)
	t.Setenv("TMPDIR", temp)
	living, err := operator.OpenDesk("", "a")
	g.Expect(err).NotTo(HaveOccurred())
	defer living.Close(false)

	killed := filepath.Join(owner.DefaultBase(), "killed")
	g.Expect(os.CopyFS(killed, os.DirFS(filepath.Join(owner.DefaultBase(), "a")))).To(Succeed())

	process.RemoveKilled(t.Context())
	g.Eventually(killed, "1m").ShouldNot(BeADirectory())
}
