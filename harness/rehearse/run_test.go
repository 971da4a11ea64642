package rehearse

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
)

const held, violated, inconclusive = harness.Held, harness.Violated, harness.Inconclusive

// A good backup holds, on every runtime; what is told of it is what is in it.
func TestGoodBackupHolds(t *testing.T) {
	for name, on := range map[string]func(testing.TB) harness.Runtime{"process": onProcess, "container": onContainers} {
		t.Run(name, func(t *testing.T) {
			rt := on(t)
			path := aFile(t, 1000)
			var events []harness.Event
			r := rehearsed(t, rt, Options{
				Snapshot: path, MaxAge: time.Hour, RTO: time.Hour, MinKeys: 1000, Revision: 1001, Progress: func(e harness.Event) { events = append(events, e) },
			})
			checkRestarts(t, events, time.Duration(r.Phases.Recovered)*time.Millisecond)
			expect(t, r, held, map[string]harness.Verdict{
				"snapshot-whole": held, "format-known": held, "restored-everywhere": held, "members-serve": held, "members-agree": held, "hashes-equal": held,
				"no-alarm": held, "takes-writes": held, "restart-keeps-members": held, "survives-member-loss": held,
				"young-enough": held, "within-rto": held, "enough-keys": held, "revision-reached": held,
			})
			if r.Keys == nil || *r.Keys != 1000 || r.Snapshot.Revision != 1001 || r.Members != 3 || len(r.Hosts) != 3 || r.EtcdVersion == "" || r.Cluster == "" {
				t.Errorf("got %+v, want 1000 keys, revision 1001, 3 members, a version and a cluster ID", r)
			}
			p := r.Phases
			if p.Fetch == 0 || p.Pages == 0 || p.Hosts == 0 || p.Restore == 0 || p.FirstAck == 0 || p.Serving == 0 || p.Recovered < p.Serving || p.Census == 0 || p.MemberLoss == 0 || p.Total < p.Recovered {
				t.Errorf("phases: got %+v, want all of them measured and in order", p)
			}
			for _, h := range r.Hosts {
				if h.Restore == 0 || h.Up == 0 || h.HashKV == 0 || h.Hash == "" || h.MemberID == "" || h.Version == "" || h.DBBytes == 0 || h.Problem != "" {
					t.Errorf("got %+v, want every figure of the host, and no problem", h)
				}
			}
			if c := r.Census; c == nil || c.Keys != 1000 || c.Bytes == 0 || c.Prefixes != nil {
				t.Errorf("census: got %+v, want 1000 keys, their size and no prefix", c)
			}
			content, err := os.ReadFile(path)
			if err != nil {
				t.Fatal(err)
			}
			if sum := sha256.Sum256(content); r.Source.SHA256 != hex.EncodeToString(sum[:]) || r.Source.Bytes != int64(len(content)) {
				t.Errorf("source: got %+v, want the file's checksum and size", r.Source)
			}
			tellsNoKey(t, r)
		})
	}
}

var aKey = regexp.MustCompile(`preload/[0-9]`)

func tellsNoKey(t *testing.T, r reports.Rehearsal) {
	t.Helper()
	text, err := json.Marshal(r)
	if err != nil {
		t.Fatal(err)
	}
	if aKey.Match(text) {
		t.Errorf("a key is in the report: %s", text)
	}
}

// One and two members serve, and cannot lose one: that is said and not promised.
func TestSmallClustersRestartAndLoseNoMember(t *testing.T) {
	for members := 1; members <= 2; members++ {
		r := rehearsed(t, onProcess(t), Options{Snapshot: aFile(t, 10), Members: members, MinKeys: 10})
		expect(t, r, held, map[string]harness.Verdict{"takes-writes": held, "restart-keeps-members": held, "hashes-equal": held, "enough-keys": held})
		if _, promised := verdicts(r)["survives-member-loss"]; promised || !strings.Contains(strings.Join(r.Notes, "\n"), "cannot lose a member") {
			t.Errorf("got %q, want a note in place of the promise survives-member-loss", r.Notes)
		}
		if r.Keys == nil || *r.Keys != 10 {
			t.Errorf("got the keys %v, want 10", r.Keys)
		}
	}
}

// Each bound is seen to be broken, and nothing but it.
func TestExceededBoundsAreViolations(t *testing.T) {
	path := aFile(t, 10)
	old := time.Now().Add(-48 * time.Hour)
	if err := os.Chtimes(path, old, old); err != nil {
		t.Fatal(err)
	}
	r := rehearsed(t, onProcess(t), Options{Snapshot: path, Members: 1, MaxAge: 24 * time.Hour, MinKeys: 11, Revision: 12})
	expect(t, r, violated, map[string]harness.Verdict{
		"young-enough": violated, "enough-keys": violated, "revision-reached": violated,
		"snapshot-whole": held, "members-serve": held, "members-agree": held, "hashes-equal": held, "takes-writes": held, "restart-keeps-members": held,
	})
	if age := r.Source.Age; age == nil || *age < 48*3600 || *age > 49*3600 {
		t.Errorf("the age is %v s, want 48 to 49 hours", age)
	}
}

// The source is the user's: it is opened to read, and nothing of it changes, not
// its number of links either. The kernel tells of every attempt.
func TestTheSourceIsNotTouched(t *testing.T) {
	rt := onProcess(t)
	dir := t.TempDir()
	path := filepath.Join(dir, "backup.db")
	content := good(t)
	if err := os.WriteFile(path, content, 0o640); err != nil {
		t.Fatal(err)
	}
	before, err := os.Stat(path)
	if err != nil {
		t.Fatal(err)
	}
	watch, err := unix.InotifyInit1(unix.IN_CLOEXEC | unix.IN_NONBLOCK)
	if err != nil {
		t.Fatal(err)
	}
	defer unix.Close(watch)
	// IN_CLOSE_WRITE comes from whoever had it open to write, even if he did not;
	// IN_ATTRIB from a new link or mode.
	const touched = unix.IN_MODIFY | unix.IN_ATTRIB | unix.IN_CLOSE_WRITE | unix.IN_MOVE | unix.IN_CREATE | unix.IN_DELETE | unix.IN_DELETE_SELF | unix.IN_MOVE_SELF
	for _, p := range []string{path, dir} {
		if _, err := unix.InotifyAddWatch(watch, p, touched); err != nil {
			t.Fatal(err)
		}
	}
	expect(t, rehearsed(t, rt, Options{Snapshot: path, Members: 3}), held, nil)
	if n, err := unix.Read(watch, make([]byte, 4096)); n > 0 || err != unix.EAGAIN {
		t.Errorf("the source or its directory was touched: %d bytes of events, %v", n, err)
	}
	after, err := os.Stat(path)
	if err != nil {
		t.Fatal(err)
	}
	now, err := os.ReadFile(path)
	if err != nil || !bytes.Equal(now, content) {
		t.Errorf("the source was changed: %v", err)
	}
	if after.Mode() != before.Mode() || !after.ModTime().Equal(before.ModTime()) || !os.SameFile(before, after) {
		t.Errorf("%v %v became %v %v, want the same file, unchanged", before.Mode(), before.ModTime(), after.Mode(), after.ModTime())
	}
	// The watch sees what it is there to see.
	if f, err := os.OpenFile(path, os.O_WRONLY, 0); err != nil || f.Close() != nil {
		t.Fatal(err)
	}
	if n, err := unix.Read(watch, make([]byte, 4096)); n <= 0 {
		t.Errorf("an opening to write was not seen: %v", err)
	}
}
