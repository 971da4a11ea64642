package agent

import (
	"context"
	"io"
	"io/fs"
	"os"
)

// Placer is implemented by a Power whose file system the harness can access directly, so that files need not be uploaded
// through the agent.
type Placer interface {
	// Place puts file at path on the host, replacing any existing file. It creates a hard link if possible, and otherwise
	// copies the whole file. Only the source's mode and link count may change.
	Place(ctx context.Context, path string, mode fs.FileMode, file *os.File) error
}

// Place is like Upload, but creates a hard link if the harness can access the host's file system. A write on the host may
// therefore modify the source, so use Place only for files that are private to firedrill.
func (h *Host) Place(ctx context.Context, path string, mode fs.FileMode, file *os.File) error {
	if p, ok := h.power.(Placer); ok {
		if l, why := h.session(); l == nil {
			return h.wrap("place "+path+" on", why)
		}
		if err := p.Place(ctx, path, mode, file); err != nil {
			return h.wrap("place "+path+" on", err)
		}
		return nil
	}
	info, err := file.Stat()
	if err != nil {
		return h.wrap("place "+path+" on", err)
	}
	// Use an independent offset, because the same file may be uploaded to other hosts concurrently.
	return h.Upload(ctx, path, mode, io.NewSectionReader(file, 0, info.Size()))
}
