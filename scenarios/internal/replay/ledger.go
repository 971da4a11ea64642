package replay

import (
	"encoding/json"
	"errors"
	"iter"
	"os"
	"path/filepath"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/ledger"
)

// WriteWithoutLedger writes the evidence to an empty directory, with an empty operation log and without the checks that read it.
func WriteWithoutLedger(dir string, ev harness.Evidence) error {
	var kept []harness.StoredCheck
	for _, stored := range ev.Checks {
		c, err := check.Load(stored)
		if err != nil {
			return err
		}
		if !readsLedger(c, ev) {
			kept = append(kept, stored)
		}
	}
	ev.Checks = kept
	text, err := json.MarshalIndent(&ev, "", "  ")
	if err != nil {
		return err
	}
	if err := os.WriteFile(filepath.Join(dir, evidenceFile), text, 0o600); err != nil {
		return err
	}
	operations, err := ledger.Create(dir)
	if err != nil {
		return err
	}
	dump, err := ledger.CreateDump(dir)
	if err != nil {
		return errors.Join(err, operations.Close())
	}
	return errors.Join(operations.Close(), dump.Close())
}

func readsLedger(c harness.Check, ev harness.Evidence) bool {
	watched := &watchedLedger{Ledger: ev.Ledger}
	ev.Ledger = watched
	c.Judge(&ev)
	return watched.read
}

// watchedLedger records whether the operation log was read.
type watchedLedger struct {
	harness.Ledger
	read bool
}

func (l *watchedLedger) Operations() iter.Seq2[harness.Operation, error] {
	l.read = true
	return l.Ledger.Operations()
}

func (l *watchedLedger) Keys() iter.Seq2[harness.KeyHistory, error] {
	l.read = true
	return l.Ledger.Keys()
}

func (l *watchedLedger) RecordWrites() iter.Seq2[harness.RecordWrite, error] {
	l.read = true
	return l.Ledger.RecordWrites()
}
