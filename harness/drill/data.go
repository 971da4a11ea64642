package drill

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/files"
)

const (
	dataFile = "data.tar"
	// saveDeadline limits the time to copy all data directories, because the user is waiting for the verdict.
	saveDeadline = 60 * time.Second
)

// saveData saves the members' data directories as hosts/<name>/data.tar, if the user has asked for them and the drill did not
// pass. A failure is only a warning, because the files do not affect the verdict.
func (d *drill) saveData(ctx context.Context, verdict harness.Verdict) {
	if verdict == harness.Held || !d.opts.KeepData {
		return
	}

	ctx, cancel := context.WithTimeout(ctx, saveDeadline+d.recorder.Slack(saveDeadline))
	defer cancel()
	_ = d.site.Hosts.Everywhere(ctx, func(ctx context.Context, h harness.Host) error {
		path := filepath.Join("hosts", h.Name(), dataFile)
		state, _ := h.Etcd(ctx) // saveTree reports an unreachable host
		if err := saveTree(ctx, h, cmp.Or(state.DataDir, d.site.Hosts.DataDir(h.Name()).Dir), filepath.Join(d.recorder.Dir, path)); err != nil {
			d.recorder.Say(harness.WarningEvent, h.Name(), "the data directory could not be saved: %v", err)
			return err
		}
		d.recorder.SayRoutine(harness.DrillEvent, h.Name(), "saved the data directory in %s", path)
		return nil
	})
}

// saveTree saves a directory of a host as a sparse tar file, because most of a data directory is preallocated write-ahead
// log.
func saveTree(ctx context.Context, h harness.Host, dir, path string) error {
	return files.ReplaceUnsynced(path, 0o600, func(draft *os.File) error {
		out := &sparse{file: draft}
		if err := h.DownloadTree(ctx, dir, out); err != nil {
			return err
		}
		return out.finish()
	})
}

// sparse writes a file in which blocks of zeros are holes.
type sparse struct {
	file  *os.File
	block []byte // the incomplete block, which is not written yet
	size  int64  // bytes written so far, including holes
}

// hole is the block size of common file systems: a smaller hole saves nothing.
const hole = 4096

var zeros [hole]byte

// Write writes whole blocks, or skips them, and keeps the rest for later.
func (s *sparse) Write(p []byte) (int, error) {
	n := len(p)
	for len(p) > 0 {
		take := min(len(p), hole-len(s.block))
		s.block = append(s.block, p[:take]...)
		p = p[take:]
		if len(s.block) < hole {
			break
		}
		if err := s.flush(); err != nil {
			return 0, err
		}
	}
	return n, nil
}

func (s *sparse) flush() error {
	if !bytes.Equal(s.block, zeros[:len(s.block)]) {
		if _, err := s.file.WriteAt(s.block, s.size); err != nil {
			return err
		}
	}
	s.size += int64(len(s.block))
	s.block = s.block[:0]
	return nil
}

// finish writes the last block, and sets the file's length because the file may end in a hole.
func (s *sparse) finish() error {
	err := s.flush()
	if err == nil {
		err = s.file.Truncate(s.size)
	}
	if err != nil {
		return fmt.Errorf("write %s: %w", s.file.Name(), err)
	}
	return nil
}
