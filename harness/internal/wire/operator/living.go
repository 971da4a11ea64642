//go:build unix

package operator

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/etcd-firedrill/firedrill/harness/internal/system/owner"
)

// Living returns the desk directories of the drills under base ("" means owner.DefaultBase) whose process is still running.
func Living(base string) (desks []string, err error) {
	base, err = owner.Resolve(base)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("list running drills: %w", err)
	}
	entries, err := os.ReadDir(base)
	if err != nil && !errors.Is(err, fs.ErrNotExist) { // the last drill may just have removed base
		return nil, fmt.Errorf("list running drills: %w", err)
	}
	for _, e := range entries {
		desk := filepath.Join(base, e.Name(), deskDir)
		if info, err := os.Stat(desk); err == nil && info.IsDir() && owner.Alive(base, e.Name()) {
			desks = append(desks, desk)
		}
	}
	return desks, nil
}
