package disks

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"path"
	"reflect"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/record"
	"github.com/etcd-firedrill/firedrill/harness/internal/password"
)

const (
	dbAt  = "/var/lib/etcd/member/snap/db"
	walAt = "/var/lib/etcd/member/wal/0000000000000000-0000000000000000.wal"
)

// inspected is a host with these files, on which the script that lists them has this outcome.
type inspected struct {
	harness.Host
	files map[string]string
	out   harness.Output
	err   error
}

func (inspected) Name() string { return "m1" }

func (inspected) Etcd(context.Context) (harness.EtcdState, error) { return harness.EtcdState{}, nil }

func (h inspected) Run(context.Context, string) (harness.Output, error) { return h.out, h.err }

func (h inspected) Download(_ context.Context, path string, w io.Writer) error {
	_, err := io.WriteString(w, h.files[path])
	return err
}

func TestDisksListsEtcdsFiles(t *testing.T) {
	hash := strings.Repeat("a0", 32)
	listed := hash + "  " + harness.ManifestPath + `
1 /var/lib/etcd
2 /var/lib/etcd/member
3 /var/lib/etcd/member/snap
5 /var/lib/etcd/member/snap/db
4 /var/lib/etcd/member/snap/0000000000000002-000000000000000b.snap
8 /var/lib/etcd/member/snap/tmp1
6 /var/lib/etcd/member/wal
18446744073709551615 ` + walAt + `
9 /var/lib/etcd/member/wal/0.tmp
6 /var/lib/etcd/member/wal
18446744073709551615 ` + walAt + "\n"
	files := []harness.DiskFile{
		{Path: "/var/lib/etcd", Inode: 1}, {Path: "/var/lib/etcd/member", Inode: 2}, {Path: "/var/lib/etcd/member/snap", Inode: 3},
		{Path: "/var/lib/etcd/member/snap/0000000000000002-000000000000000b.snap", Inode: 4}, {Path: dbAt, Inode: 5},
		{Path: "/var/lib/etcd/member/wal", Inode: 6}, {Path: walAt, Inode: 1<<64 - 1},
	}
	full := map[string]string{dbAt: strings.Repeat("\x00", magicAt) + string(magic) + strings.Repeat("old", DatabaseHead), walAt: strings.Repeat("old", 1<<16)}
	young := map[string]string{dbAt: "overwritten", walAt: strings.Repeat("x", 100) + strings.Repeat("\x00", 1<<16)}
	head := sha256.Sum256([]byte(full[walAt][:LogHead]))
	for name, c := range map[string]struct {
		host inspected
		want harness.HostDisk
	}{
		"etcd's":  {inspected{files: full, out: harness.Output{Stdout: listed}}, harness.HostDisk{Manifest: password.Salted(hash), Files: files, Database: true, LogHead: hex.EncodeToString(head[:])}},
		"a young": {inspected{files: young, out: harness.Output{Stdout: listed}}, harness.HostDisk{Manifest: password.Salted(hash), Files: files}},
		"a bare":  {inspected{}, harness.HostDisk{Files: []harness.DiskFile{}}},
		"an off":  {inspected{err: fmt.Errorf("m1: %w", harness.ErrHostOff)}, harness.HostDisk{Off: true}},
		"a sick": {inspected{out: harness.Output{ExitCode: 1, Stderr: "input/output error\n"}},
			harness.HostDisk{Error: "inspect the disk of m1: exit status 1: input/output error"}},
		"an odd": {inspected{out: harness.Output{Stdout: "what?\n"}},
			harness.HostDisk{Error: `inspect the disk of m1: expected an inode and a file name, got "what?"`}},
		"a slow": {inspected{err: context.DeadlineExceeded}, harness.HostDisk{Error: context.DeadlineExceeded.Error()}},
	} {
		c.want.Host = "m1"
		if found := inspect(t, c.host); !reflect.DeepEqual(found, []harness.HostDisk{c.want}) {
			t.Errorf("%s: %+v\nwant %+v", name, found, c.want)
		}
	}
	gone := inspected{err: fmt.Errorf("m1: %w", harness.ErrHostGone)}
	if found := inspect(t, gone); len(found) != 0 {
		t.Errorf("of a host that is gone: %+v", found)
	}
}

func TestALogApartFromTheDataIsListed(t *testing.T) {
	at := DataDir{Dir: "/data", DB: "/data/member/snap/db", WAL: "/fast/wal"}
	if script := at.script(harness.ManifestPath); !strings.Contains(script, "'/data' '/fast/wal'") {
		t.Error(script)
	}
	_, files, err := at.parseListing("1 /data\n2 /data/member\n3 /fast/wal\n4 /fast/wal/0.wal\n5 /fast/wal/1.tmp\n", harness.ManifestPath)
	if err != nil || fmt.Sprint(files) != "[{/data 1} {/data/member 2} {/fast/wal 3} {/fast/wal/0.wal 4}]" {
		t.Errorf("%v, %v", files, err)
	}
}

// oneHost is a site whose only host has the usual paths.
type oneHost struct {
	Hosts
	Provider
	host harness.Host
}

func (o oneHost) Present() []harness.Host    { return []harness.Host{o.host} }
func (oneHost) NoteLost(harness.Host, error) {}
func (oneHost) SettingsFile(string) string   { return harness.ManifestPath }

func (oneHost) DataDir(string) DataDir {
	return DataDir{Dir: harness.DataDir, DB: dbAt, WAL: path.Dir(walAt)}
}

// inspect looks at what lies on one host.
func inspect(t *testing.T, h harness.Host) []harness.HostDisk {
	t.Helper()
	s := New(&record.Recorder{}, oneHost{host: h}, oneHost{})
	found := s.List(t.Context())
	for i := range found {
		if found[i].At <= 0 {
			t.Errorf("%+v was looked at at no time", found[i])
		}
		found[i].At = 0
	}
	return found
}
