package rehearse

import (
	"path/filepath"
	"slices"
	"testing"
	"time"
)

func TestARehearsalRecordsThePeerURLs(t *testing.T) {
	r, err := chosen(t, Options{Snapshot: folderOf(t, []stored{{"etcd.db", time.Hour, snapshotWith(t, "m1", 10)}})})
	if err != nil {
		t.Fatal(err)
	}
	if got, want := r.report.Snapshot.PeerURLs, []string{"https://m1:2380"}; !slices.Equal(got, want) {
		t.Errorf("got the peer URLs %q, want %q", got, want)
	}
}

func TestARehearsalRecordsTheCipherBehindACommand(t *testing.T) {
	db := snapshotWith(t, "m1", 10)
	salted := slices.Concat([]byte("Salted__"), db)
	for _, c := range []struct {
		file           []byte
		packed, cipher string
	}{
		{db, "", ""},
		{salted, "command", "openssl"},
		{bundleOf(t, "etcd.db.enc", salted), "gzip, tar, command", "openssl"},
		{slices.Concat([]byte("\xff\x01\xff\x01\xff\x01\xff\x01"), db), "command", "unknown"},
	} {
		dir := folderOf(t, []stored{{"etcd.db", time.Hour, c.file}})
		for _, location := range []string{dir, filepath.Join(dir, "etcd.db"), filepath.Join(dir, "etcd*")} {
			r, err := chosen(t, Options{Snapshot: location, Unpacking: Unpacking{DecryptCommand: "tail -c +9"}})
			if got := r.report.Source; err != nil || got.Packed != c.packed || got.Cipher != c.cipher {
				t.Errorf("%s: got %q with the cipher %q and the error %v, want %q with %q", location, got.Packed, got.Cipher, err, c.packed, c.cipher)
			}
		}
	}
}
