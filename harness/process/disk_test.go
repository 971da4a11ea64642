//go:build linux

package process

import (
	"os"
	"path/filepath"
	"testing"
)

func TestTheAgentIsCopiedIfItCannotBeLinked(t *testing.T) {
	programs, err := os.MkdirTemp("/dev/shm", "programs") // another file system, so that a hard link fails
	if err != nil {
		t.Skip(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(programs) })
	if err := os.WriteFile(filepath.Join(programs, agentFile), []byte("agent"), 0o700); err != nil {
		t.Fatal(err)
	}

	root := t.TempDir()
	for range 2 { // at each boot
		if err := installAgent(root, programs); err != nil {
			t.Fatal(err)
		}
	}

	source, _ := os.Stat(filepath.Join(programs, agentFile)) // it has just been written
	installed, err := os.Stat(filepath.Join(root, agentPath))
	switch {
	case err != nil:
		t.Fatal(err)
	case os.SameFile(source, installed):
		t.Skip("the temporary directory is in /dev/shm, so the link has worked")
	case installed.Size() != source.Size() || installed.Mode()&0o100 == 0:
		t.Errorf("got %d bytes and the mode %v, want an executable copy", installed.Size(), installed.Mode())
	}
}
