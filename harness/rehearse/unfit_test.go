package rehearse

import (
	"bytes"
	"crypto/aes"
	"crypto/cipher"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	bolt "go.etcd.io/bbolt"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"google.golang.org/protobuf/proto"

	"github.com/etcd-firedrill/firedrill/harness"
)

// Every kind of file that is no good is found out, in one sentence and with a hint,
// and what depends on it is not called good.
func TestDamagedFilesAreViolations(t *testing.T) {
	rt := onProcess(t)
	whole := good(t)
	flipped := bytes.Clone(whole)
	flipped[len(flipped)/2] ^= 1
	foreign := doctored(t, func(tx *bolt.Tx) error { return tx.DeleteBucket([]byte("key")) })
	for what, c := range map[string]struct {
		content []byte
		want    string
	}{
		"empty":              {nil, "it is empty"},
		"damaged":            {flipped, "it is damaged"},
		"truncated":          {whole[:len(whole)/2], "truncated"},
		"another's database": {foreign, "not an etcd database"},
	} {
		t.Run(what, func(t *testing.T) {
			path := filepath.Join(t.TempDir(), "backup.db")
			before := time.Now().Add(-time.Minute) // a file that changed just now may still be copied
			if err := errors.Join(os.WriteFile(path, c.content, 0o600), os.Chtimes(path, before, before)); err != nil {
				t.Fatal(err)
			}
			r := rehearsed(t, rt, Options{Snapshot: path, MaxAge: time.Hour, RTO: time.Hour, MinKeys: 1, Revision: 1})
			expect(t, r, violated, map[string]harness.Verdict{
				"snapshot-whole": violated, "format-known": inconclusive, "restored-everywhere": inconclusive, "members-serve": inconclusive,
				"members-agree": inconclusive, "hashes-equal": inconclusive, "no-alarm": inconclusive, "takes-writes": inconclusive,
				"restart-keeps-members": inconclusive, "survives-member-loss": inconclusive, "within-rto": inconclusive, "enough-keys": inconclusive, "revision-reached": inconclusive,
				"young-enough": held,
			})
			detail := verdicts(r)["snapshot-whole"].Detail
			if !strings.Contains(detail, c.want) || strings.Contains(detail, "\n") || strings.Contains(detail, "hint") {
				t.Errorf("%q, want %q", detail, c.want)
			}
			if len(r.Notes) == 0 || !strings.HasPrefix(r.Notes[0], "hint: ") {
				t.Errorf("no hint: %q", r.Notes)
			}
			if len(r.Hosts) != 0 || r.Phases.Recovered != 0 {
				t.Errorf("got %+v, %+v, want no hosts and no recovery time", r.Hosts, r.Phases)
			}
		})
	}
}

// doctored is a snapshot in which something was written, with its checksum right
// again.
func doctored(t *testing.T, change func(tx *bolt.Tx) error) []byte {
	t.Helper()
	path := filepath.Join(t.TempDir(), "doctored.db")
	whole := good(t)
	if err := os.WriteFile(path, whole[:len(whole)-sha256.Size], 0o600); err != nil {
		t.Fatal(err)
	}
	db, err := bolt.Open(path, 0o600, nil)
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(db.Update(change), db.Close()); err != nil {
		t.Fatal(err)
	}
	content, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	sum := sha256.Sum256(content)
	return append(content, sum[:]...)
}

func written(t *testing.T, content []byte) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "backup.db")
	if err := os.WriteFile(path, content, 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// A file of a later etcd is whole, and cannot be read: that is told before any
// etcd is started on it.
func TestAFileOfALaterEtcd(t *testing.T) {
	content := doctored(t, func(tx *bolt.Tx) error {
		return tx.Bucket([]byte("meta")).Put([]byte("storageVersion"), []byte("3.99.0"))
	})
	r := rehearsed(t, onProcess(t), Options{Snapshot: written(t, content), Revision: 1})
	expect(t, r, violated, map[string]harness.Verdict{
		"snapshot-whole": held, "format-known": violated, "restored-everywhere": inconclusive, "takes-writes": inconclusive, "revision-reached": held,
	})
	if f := verdicts(r)["format-known"]; !strings.Contains(f.Detail, "3.99") || !strings.Contains(strings.Join(r.Notes, "\n"), "--image") {
		t.Errorf("got %q, %q, want the version 3.99 and a hint with --image", f.Detail, r.Notes)
	}
}

// A file whose checksum is right and that no etcd starts from is no good either.
func TestAFileThatNoEtcdStartsFrom(t *testing.T) {
	content := doctored(t, func(tx *bolt.Tx) error {
		// A record that is none: etcd reads all of them when it starts.
		return tx.Bucket([]byte("key")).Put([]byte{0, 0, 0, 0, 0, 0, 0, 1, '_', 0, 0, 0, 0, 0, 0, 0, 0}, []byte{0xff, 0xff, 0xff})
	})
	r := rehearsed(t, onProcess(t), Options{Snapshot: written(t, content)})
	expect(t, r, violated, map[string]harness.Verdict{"snapshot-whole": held, "restored-everywhere": held, "members-serve": violated, "takes-writes": inconclusive, "hashes-equal": inconclusive})
	if f := verdicts(r)["members-serve"]; !strings.Contains(strings.Join(f.Offending, "\n"), "does not start") || !strings.Contains(strings.Join(f.Offending, "\n"), "failed to unmarshal") {
		t.Errorf("got %+v, want a failed start with etcd's own reason", f)
	}
}

// A snapshot without a key restores, and is the backup of nothing.
func TestAnEmptyStore(t *testing.T) {
	content := doctored(t, func(tx *bolt.Tx) error {
		if err := tx.DeleteBucket([]byte("key")); err != nil {
			return err
		}
		_, err := tx.CreateBucket([]byte("key"))
		return err
	})
	path := written(t, content)
	r := rehearsed(t, onProcess(t), Options{Snapshot: path, Members: 1, MinKeys: 1})
	expect(t, r, violated, map[string]harness.Verdict{"enough-keys": violated, "hashes-equal": held, "takes-writes": held})
	if r.Keys == nil || *r.Keys != 0 {
		t.Errorf("got %v, want no keys", r.Keys)
	}
}

// What Kubernetes encrypted is worthless without its configuration, and the user's own program has the last word.
func TestEncryptionConfigAndVerifyProgramAreJudged(t *testing.T) {
	rt, dir := onProcess(t), t.TempDir()
	secret := base64.StdEncoding.EncodeToString([]byte(strings.Repeat("k", 32)))
	config := "apiVersion: apiserver.config.k8s.io/v1\nkind: EncryptionConfiguration\nresources: [{resources: [secrets], providers: [{aescbc: {keys: [{name: key1, secret: " + secret + "}]}}]}]\n"
	value := "k8s:enc:aescbc:v1:%s:" + string(aescbc(t, strings.Repeat("k", 32), "k8s\x00a secret"))
	program := filepath.Join(dir, "verify.sh")
	// The last line has a word that is not in the script, as a snapshot's data would be, and a password that is.
	script := "#!/bin/sh\nPGPASSWORD=swordfish77\necho \"$ETCDCTL_ENDPOINTS\" >" + dir + "/endpoints\n" +
		"echo no pods in $(echo uhagre2 | tr a-z n-za-m) for $PGPASSWORD\nexit $(cat " + dir + "/exit)\n"
	if err := errors.Join(os.WriteFile(filepath.Join(dir, "config.yaml"), []byte(config), 0o600), os.WriteFile(program, []byte(script), 0o700)); err != nil {
		t.Fatal(err)
	}
	for key, want := range map[string]harness.Verdict{"key1": held, "key2": violated} {
		path := written(t, doctored(t, func(tx *bolt.Tx) error {
			revision, text := tx.Bucket([]byte("key")).Cursor().Last()
			var kv mvccpb.KeyValue
			if err := proto.Unmarshal(text, &kv); err != nil {
				return err
			}
			kv.Key, kv.Value = []byte("/registry/secrets/default/db"), []byte(fmt.Sprintf(value, key))
			text, err := proto.Marshal(&kv)
			if err != nil {
				return err
			}
			return tx.Bucket([]byte("key")).Put(slices.Clone(revision), text)
		}))
		if err := os.WriteFile(filepath.Join(dir, "exit"), []byte(map[harness.Verdict]string{held: "0", violated: "3"}[want]), 0o600); err != nil {
			t.Fatal(err)
		}
		r := rehearsed(t, rt, Options{Snapshot: path, Members: 1, EncryptionConfig: filepath.Join(dir, "config.yaml"), Verify: program})
		expect(t, r, want, map[string]harness.Verdict{"secrets-readable": want, "verified-by-program": want})
		if len(r.Encryption) != 1 || r.Encryption[0].Values != 1 || r.Encryption[0].Key != key {
			t.Errorf("got %+v, want one value with the key %q", r.Encryption, key)
		}
		if want == violated && !strings.Contains(verdicts(r)["verified-by-program"].Detail, "exit status 3; its last line: no pods in [withheld-") {
			t.Errorf("got %+v, want exit status 3 and a redacted last line", verdicts(r)["verified-by-program"])
		}
		if result, err := json.Marshal(r); err != nil || bytes.Contains(result, []byte("swordfish77")) {
			t.Errorf("got %s (error: %v), want a result without the script's password", result, err)
		}
		if at, err := os.ReadFile(filepath.Join(dir, "endpoints")); err != nil || !strings.HasPrefix(string(at), "127.0.0.1:") {
			t.Errorf("got the endpoints %q (error: %v), want a loopback port", at, err)
		}
	}
}

// aescbc encrypts as the API server does.
func aescbc(t *testing.T, key, text string) []byte {
	t.Helper()
	block, err := aes.NewCipher([]byte(key))
	if err != nil {
		t.Fatal(err)
	}
	padding := aes.BlockSize - len(text)%aes.BlockSize
	plain := append([]byte(text), bytes.Repeat([]byte{byte(padding)}, padding)...)
	out := make([]byte, aes.BlockSize+len(plain)) // with a vector of zeros
	cipher.NewCBCEncrypter(block, out[:aes.BlockSize]).CryptBlocks(out[aes.BlockSize:], plain)
	return out
}
