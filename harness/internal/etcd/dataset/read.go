package dataset

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	bolt "go.etcd.io/bbolt"
	"go.etcd.io/etcd/server/v3/storage/schema"

	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// pace is the number of records that are read between checks for cancellation.
const pace = 10_000

// Read reads a user's snapshot file, and describes the data that a restored cluster will have. It verifies the checksum and the
// database pages, and never modifies the file. traffic is the key prefix that a drill's clients write to: a snapshot with keys
// under it is rejected, because the drill would mistake them for its own. Memory use is bounded.
func Read(ctx context.Context, path, traffic string) (info Info, err error) {
	defer func() {
		if err != nil {
			info = Info{}
			err = fmt.Errorf("read snapshot %s: %w", path, err)
		}
	}()
	if _, err := Verify(ctx, path); errors.Is(err, ErrDamaged) {
		return info, hint.Add(err, "pass a file written by `etcdctl snapshot save`")
	} else if err != nil {
		return info, err
	}
	defer recoverAsError(&err)
	db, err := bolt.Open(path, 0, &bolt.Options{ReadOnly: true, Timeout: time.Second})
	if err != nil {
		return info, hint.Add(err, "the checksum is correct, but the file is not an etcd database; decrypt or decompress the backup first")
	}
	defer func() { err = errors.Join(err, db.Close()) }()
	if err := checkPagesAt(ctx, path); err != nil {
		return info, err
	}
	err = db.View(func(tx *bolt.Tx) error {
		records := tx.Bucket(schema.Key.Name())
		if records == nil {
			return hint.Add(errors.New("the database contains no etcd keys"), "take a snapshot with `etcdctl snapshot save`")
		}
		var facts Facts
		err := facts.read(tx)
		switch {
		case err != nil:
			return err
		case facts.Auth:
			return hint.Add(errors.New("the snapshot has authentication enabled, and the drill's clients have no credentials for it"),
				"use firedrill rehearse to restore this snapshot unchanged")
		case len(facts.Alarms) > 0:
			return hint.Add(fmt.Errorf("the snapshot has an active %s alarm, so members would refuse writes", strings.Join(facts.Alarms, " and ")),
				"repair the source cluster (etcdctl alarm disarm), and take a new snapshot")
		}
		info, err = sum(ctx, records, traffic, keysPerPass)
		return err
	})
	return info, err
}

func checkPagesAt(ctx context.Context, path string) error {
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	defer file.Close()
	return CheckPages(ctx, file)
}
