//go:build linux

package process

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/system/eviction"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/owner"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/privatedir"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/operator"
)

const cleaner owner.Cleaner = "processes"

// cleanerMain removes the hosts of a killed drill, if args select that: see owner.Cleaner.
func cleanerMain(args []string) {
	cleaner.Main(args, func(ctx context.Context, base, drill string) error {
		_, err := sweepDrill(ctx, base, drill)
		return err
	})
}

// EraseIfAbandoned implements optional.ErasingRack. The hosts end with this process, so another one removes their disks.
func (k *rack) EraseIfAbandoned() error { return k.owner.CleanIfKilled(cleaner) }

// Sweep cleans up under base ("" means owner.DefaultBase) after drills whose process has exited, whichever runtime they used.
// It kills the hosts' processes, identified by their root directory, and the processes of operators' programs, and removes
// their directories. It does not touch running drills or anything outside base. It returns one message per drill.
func Sweep(ctx context.Context, base string) ([]string, error) {
	base, err := owner.Resolve(base)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil // no drill left anything
	}
	if err != nil {
		return nil, fmt.Errorf("clean up: %w", err)
	}
	entries, err := os.ReadDir(base)
	if err != nil {
		return nil, fmt.Errorf("clean up: %w", err)
	}
	var lines []string
	var errs []error
	for _, e := range entries {
		if !e.IsDir() {
			continue
		}
		line, err := sweepDrill(ctx, base, e.Name())
		if err != nil {
			errs = append(errs, fmt.Errorf("clean up drill %s: %w", e.Name(), err))
		}
		if line != "" {
			lines = append(lines, line)
		}
	}
	return lines, errors.Join(errs...)
}

// RemoveKilled starts a background cleanup under owner.DefaultBase, and returns a message that lists the affected drills. It
// removes the leftovers of killed drills on the process and Kubernetes runtimes, and the private directories of killed drills
// on any runtime.
func RemoveKilled(ctx context.Context) (lines []string) {
	base, err := owner.Resolve("")
	if err != nil {
		return nil // no drill left anything
	}
	entries, err := os.ReadDir(base)
	if err != nil {
		return nil
	}
	var killed []string
	for _, e := range entries {
		if hasFilesToRemove(filepath.Join(base, e.Name())) && owner.FateOf(base, e.Name()) == owner.Killed {
			killed = append(killed, e.Name())
		}
	}
	if len(killed) == 0 {
		return nil
	}
	go func() {
		for _, drill := range killed {
			_, _ = sweepDrill(ctx, base, drill) // after an error, the next drill tries again
		}
	}()
	return []string{fmt.Sprintf("cleaning up after killed drills in %s: %s", base, strings.Join(killed, ", "))}
}

// hasFilesToRemove reports whether an owner's directory has a rack of this runtime, the private directory of a drill on any
// runtime, or the desk of a drill on pods. Otherwise it belongs to a drill on containers, whose lock must stay as
// long as the containers do.
func hasFilesToRemove(dir string) bool {
	return slices.ContainsFunc([]string{rackDir, privatedir.Name, owner.StandaloneDesk}, func(name string) bool {
		_, err := os.Lstat(filepath.Join(dir, name))
		return err == nil
	})
}

func sweepDrill(ctx context.Context, base, drill string) (line string, err error) {
	heir, err := owner.Inherit(base, drill)
	if errors.Is(err, owner.ErrAlive) || errors.Is(err, fs.ErrNotExist) {
		return "", nil // the drill is running, or this is not a drill's directory
	}
	if err != nil {
		return "", err
	}
	ended, err := eviction.End(ctx, chrootedIn(heir.Dir()))
	if err == nil {
		err = owner.RemoveTree(filepath.Join(heir.Dir(), rackDir))
	}
	for _, name := range []string{privatedir.Name, owner.Sockets} {
		err = errors.Join(err, owner.RemoveTree(filepath.Join(heir.Dir(), name)))
	}
	programs, perr := operator.Sweep(ctx, heir.Dir())
	ended += programs
	if err = errors.Join(err, perr); err != nil {
		return "", errors.Join(err, heir.Release(true)) // keep the lock file, so that the next cleanup retries
	}
	line = fmt.Sprintf("drill %s: removed %s", drill, heir.Dir())
	if ended > 0 {
		line += fmt.Sprintf(", stopped %d processes", ended)
	}
	return line, heir.Release(false)
}
