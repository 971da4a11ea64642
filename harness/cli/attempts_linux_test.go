package cli

import (
	"fmt"
	"os"
	"syscall"
	"testing"
)

func TestAnAttemptOnAFullDiskEndsReady(t *testing.T) {
	for name, content := range map[string][]byte{"no block is free": make([]byte, 1<<20), "no inode is free": nil} {
		t.Run(name, func(t *testing.T) {
			s := newReadyApp(t)
			s.must(os.Rename(defaultRunsDir, "stored"))
			s.must(os.Mkdir(defaultRunsDir, 0o700))
			if err := syscall.Mount("tmpfs", defaultRunsDir, "tmpfs", 0, "size=256k,nr_inodes=32"); err != nil {
				t.Skipf("mount a small file system: %v", err)
			}
			defer func() { s.must(syscall.Unmount(defaultRunsDir, syscall.MNT_DETACH)) }()
			s.must(os.CopyFS(defaultRunsDir, os.DirFS("stored")))
			s.call("rehearse", exitHeld)

			s.must(os.Mkdir("firedrill-runs/filler", 0o700))
			for n := 0; os.WriteFile(fmt.Sprint("firedrill-runs/filler/", n), content, 0o600) == nil; {
				n++
			}
			writeInput(t, "backups/newest.db", "truncated")
			s.call("rehearse", exitViolated, "could not be stored")
			s.call("status", exitInconclusive, "rehearsal missing")
			s.must(os.RemoveAll("firedrill-runs/filler"))
			s.call("status", exitInconclusive, "rehearsal missing")

			writeInput(t, "backups/newest.db", "whole")
			s.call("rehearse", exitHeld)
			s.call("status", exitHeld)
		})
	}
}
