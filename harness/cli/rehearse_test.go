package cli

import (
	"context"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"errors"
	"os"
	"strconv"
	"strings"

	"github.com/rogpeppe/go-internal/testscript"
	bolt "go.etcd.io/bbolt"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"google.golang.org/protobuf/proto"

	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/dataset"
)

// writeSnapshot is `snapshot FILE KEYS`, which writes a snapshot of so many keys.
func writeSnapshot(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 2 {
		ts.Fatalf("usage: snapshot FILE KEYS")
	}
	keys, err := strconv.Atoi(args[1])
	ts.Check(err)
	_, err = dataset.Write(context.Background(), ts.MkAbs(args[0]), dataset.Spec{Keys: keys, ValueSize: 100, Seed: 1})
	ts.Check(err)
}

// The key and the value that must not be shown.
const (
	canaryKey   = "/canaries/key-of-anna-7f3a/password"
	canaryValue = "value-of-anna-hunter2-7f3a"
	canaryKeys  = 20 // of the snapshot without it
)

// canaries write the key and the value into a snapshot, which is then good or damaged.
var canaries = map[string]func(tx *bolt.Tx) error{
	"good": func(tx *bolt.Tx) error {
		record, err := proto.Marshal(&mvccpb.KeyValue{Key: []byte(canaryKey), Value: []byte(canaryValue), CreateRevision: canaryKeys + 2, ModRevision: canaryKeys + 2, Version: 1})
		if err != nil {
			return err
		}
		return tx.Bucket([]byte("key")).Put(revision(canaryKeys+2), record)
	},
	// etcd reads all records when it starts, and quotes one that it cannot read.
	"record": func(tx *bolt.Tx) error {
		return tx.Bucket([]byte("key")).Put(revision(1), []byte("\xff\xff"+canaryKey+canaryValue))
	},
	// etcdutl deletes the IDs of removed members, and quotes one that it cannot read.
	"members": func(tx *bolt.Tx) error {
		return tx.Bucket([]byte("members_removed")).Put([]byte(canaryKey), []byte(canaryValue))
	},
}

// revision is a key of etcd's log of changes.
func revision(main byte) []byte {
	return []byte{0, 0, 0, 0, 0, 0, 0, main, '_', 0, 0, 0, 0, 0, 0, 0, 0}
}

// canary HOW FILE writes a snapshot with the key and the value, and a correct checksum.
func canary(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 2 || canaries[args[0]] == nil {
		ts.Fatalf("usage: canary HOW FILE")
	}
	path := ts.MkAbs(args[1])
	content, err := editedSnapshot(path, canaryKeys, canaries[args[0]])
	ts.Check(err)
	if !strings.Contains(string(content), canaryValue) {
		ts.Fatalf("the value is not in %s", path)
	}
	ts.Check(os.WriteFile(path, content, 0o600))
}

// editedSnapshot generates a database with so many keys at path, edits it, and returns it as a snapshot with a correct checksum.
func editedSnapshot(path string, keys int, edit func(*bolt.Tx) error) ([]byte, error) {
	if _, err := dataset.Write(context.Background(), path, dataset.Spec{Keys: keys, ValueSize: 100, Seed: 1}); err != nil {
		return nil, err
	}
	info, err := os.Stat(path)
	if err != nil {
		return nil, err
	}
	if err := os.Truncate(path, info.Size()-sha256.Size); err != nil {
		return nil, err
	}

	db, err := bolt.Open(path, 0o600, nil)
	if err != nil {
		return nil, err
	}
	if err := errors.Join(db.Update(edit), db.Close()); err != nil {
		return nil, err
	}

	content, err := os.ReadFile(path)
	sum := sha256.Sum256(content)
	return append(content, sum[:]...), err
}

// silent CODE FILE args… rehearses a snapshot, for people and for machines, each of
// which must end with this exit code. Nothing that is written anywhere may hold the key
// or the value, in whatever form.
func silent(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) < 2 {
		ts.Fatalf("usage: silent CODE FILE [args…]")
	}
	var secrets []string
	for _, s := range []string{canaryKey, canaryValue, "key-of-anna", "of-anna-hunter2"} {
		secrets = append(secrets, s, hex.EncodeToString([]byte(s)), base64.StdEncoding.EncodeToString([]byte(s)))
	}
	for _, form := range [][]string{{"--verbose"}, {"--verbose", "--json"}} {
		command := append([]string{args[0], "firedrill", "rehearse", args[1], "--runtime", "process", "--junit", "x.xml", "--html", "x.html", "--prometheus", "x.prom"}, args[2:]...)
		exits(ts, false, append(command, form...))
		for _, name := range []string{"stdout", "stderr", "x.xml", "x.html", "x.prom"} {
			text := ts.ReadFile(name)
			for _, s := range secrets {
				if strings.Contains(text, s) {
					ts.Fatalf("%q is on %s:\n%s", s, name, text)
				}
			}
		}
	}
}
