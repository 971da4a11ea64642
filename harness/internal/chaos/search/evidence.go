package search

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"sync"
	"time"

	"github.com/etcd-firedrill/firedrill/harness/internal/system/runsdir"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// evidence is the directory of a search. Each drill gets a directory of its own there, so that one can be removed even if the
// drill was stopped and has no report.
type evidence struct {
	dir string

	mu     sync.Mutex
	drills int
	err    error // the first error from discard
}

func newEvidence(out string, now time.Time) (e *evidence, err error) {
	e = &evidence{}
	if err = runsdir.Make(out); err == nil {
		e.dir, err = os.MkdirTemp(out, now.Format("20060102-150405")+"-search-")
	}
	if err != nil {
		return nil, hint.Add(fmt.Errorf("create the output directory: %w", err), "pass --out DIR to store the evidence elsewhere")
	}
	return e, nil
}

// next returns the directory for another drill.
func (e *evidence) next() string {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.drills++
	return filepath.Join(e.dir, strconv.Itoa(e.drills))
}

// discard removes a directory that next returned.
func (e *evidence) discard(dir string) {
	err := os.RemoveAll(dir)
	e.mu.Lock()
	defer e.mu.Unlock()
	if err != nil && e.err == nil {
		e.err = fmt.Errorf("remove the evidence of a drill: %w", err)
	}
}

// close removes the directory if no evidence was kept.
func (e *evidence) close() error {
	if kept, err := os.ReadDir(e.dir); err != nil || len(kept) > 0 {
		return errors.Join(e.err, err)
	}
	return errors.Join(e.err, os.Remove(e.dir))
}
