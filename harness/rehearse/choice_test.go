package rehearse

import (
	"archive/tar"
	"bytes"
	"cmp"
	"compress/gzip"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	bolt "go.etcd.io/bbolt"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"google.golang.org/protobuf/proto"
	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"

	"github.com/etcd-firedrill/firedrill/harness"
)

const (
	oneDay     = 24 * time.Hour
	threeWeeks = 21 * oneDay
)

// leaseOf returns a Lease that was renewed so long ago, as an API server stores it.
func leaseOf(t *testing.T, ago time.Duration, uid ...string) []byte {
	t.Helper()
	raw, e1 := (&coordinationv1.Lease{UID: types.UID(strings.Join(uid, "")), Spec: coordinationv1.LeaseSpec{RenewTime: &metav1.MicroTime{Time: time.Now().Add(-ago)}}}).Marshal()
	envelope, e2 := (&runtime.Unknown{APIVersion: "coordination.k8s.io/v1", Kind: "Lease", Raw: raw}).Marshal()
	if err := errors.Join(e1, e2); err != nil {
		t.Fatal(err)
	}
	return append([]byte("k8s\x00"), envelope...)
}

// snapshotWith returns a snapshot of a cluster with one member, "NAME" or "NAME#ID", whose last writes are these Leases.
func snapshotWith(t *testing.T, member string, revision int, leases ...[]byte) []byte {
	t.Helper()
	path := filepath.Join(t.TempDir(), "db")
	db, err := bolt.Open(path, 0o600, &bolt.Options{NoSync: true})
	if err != nil {
		t.Fatal(err)
	}
	err = db.Update(func(tx *bolt.Tx) error {
		keys, e1 := tx.CreateBucket([]byte("key"))
		members, e2 := tx.CreateBucket([]byte("members"))
		name, id, _ := strings.Cut(member, "#")
		err := errors.Join(e1, e2, members.Put([]byte(cmp.Or(id, name)), fmt.Appendf(nil, `{"name":%q,"peerURLs":["https://%[1]s:2380"]}`, name)))
		for i, lease := range append(leases, []byte("not a Lease")) {
			key := []byte("/kubernetes.io/leases/kube-system/kube-controller-manager")
			if len(lease) > 1<<20 {
				key = []byte("/kubernetes.io/configmaps/default/large")
			}
			record, e := proto.Marshal(&mvccpb.KeyValue{Key: key, Value: lease})
			at := binary.BigEndian.AppendUint64(nil, uint64(revision-len(leases)+i))
			err = errors.Join(err, e, keys.Put(append(at, "_\x00\x00\x00\x00\x00\x00\x00\x00"...), record))
		}
		return err
	})
	content, e := os.ReadFile(path)
	if err = errors.Join(err, e, db.Close()); err != nil {
		t.Fatal(err)
	}
	return withChecksum(content)
}

func withChecksum(content []byte) []byte {
	sum := sha256.Sum256(content)
	return append(content, sum[:]...)
}

// bundleOf returns a tar.gz of one file.
func bundleOf(t *testing.T, name string, content []byte) []byte {
	t.Helper()
	var out bytes.Buffer
	zipped := gzip.NewWriter(&out)
	archive := tar.NewWriter(zipped)
	e1 := archive.WriteHeader(&tar.Header{Name: name, Size: int64(len(content))})
	_, e2 := archive.Write(content)
	if err := errors.Join(e1, e2, archive.Close(), zipped.Close()); err != nil {
		t.Fatal(err)
	}
	return out.Bytes()
}

// stored is a file that was last modified so long ago.
type stored struct {
	name    string
	ago     time.Duration
	content []byte
}

func folderOf(t *testing.T, files []stored) string {
	t.Helper()
	dir, now := t.TempDir(), time.Now()
	for _, f := range files {
		path, at := filepath.Join(dir, f.name), now.Add(-f.ago)
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, f.content, 0o600), os.Chtimes(path, at, at)); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

// chosen runs a rehearsal up to the start of the hosts, and judges it.
func chosen(t *testing.T, o Options) (*rehearsal, error) {
	t.Helper()
	r := &rehearsal{o: o, start: time.Now()}
	r.report.Started = r.start
	defer r.discard()
	err := r.fetch(t.Context())
	if err == nil && r.seen.unfit == "" {
		err = r.examine(t.Context())
	}
	r.report.Findings = r.judge()
	return r, err
}

// A folder of backups is judged by the right file, and by the age of its content.
func TestTheRightBackupIsJudged(t *testing.T) {
	const recent = 10 * time.Minute
	dated := func(format string, ago time.Duration) string {
		return fmt.Sprintf(format, time.Now().UTC().Add(-ago).Format(time.DateOnly))
	}
	today, yesterday, long := dated("etcd-%s.db", 0), dated("etcd-%s.db", oneDay), dated("etcd-%s.db", threeWeeks)
	fresh, old := snapshotWith(t, "cp-1", 50, leaseOf(t, recent)), snapshotWith(t, "cp-1", 20, leaseOf(t, threeWeeks))
	restored, events := snapshotWith(t, "cp-1#2", 10, leaseOf(t, recent)), snapshotWith(t, "events-1", 900)
	idle, idleBefore := snapshotWith(t, "cp-1", 50), snapshotWith(t, "cp-1", 20)
	one := func(content []byte) []stored { return []stored{{"etcd.db", recent, content}} }
	beside := func(name, content string) []stored {
		return append(one(fresh), stored{name, recent / 2, []byte(content)})
	}
	kops := func(main, events []byte) []stored {
		return []stored{
			{dated("main/%sT00:00:00Z-000007/etcd.backup.gz", 0), recent + 10*time.Second, main}, {dated("main/%sT00:00:00Z-000006/etcd.backup.gz", oneDay), oneDay, old},
			{dated("events/%sT00:00:00Z-000007/etcd.backup.gz", 0), recent, events},
		}
	}
	staging := snapshotWith(t, "staging-1", 70, leaseOf(t, recent/2))
	metaPages := 2 * os.Getpagesize()
	rotten := withChecksum(append(bytes.Clone(fresh[:metaPages]), bytes.Repeat([]byte{0xff}, len(fresh)-metaPages-sha256.Size)...))
	nightly := func(textName, text string, after time.Duration) (files []stored) {
		for ago, content := range map[time.Duration][]byte{recent: fresh, oneDay + recent: old} {
			files = append(files, stored{dated("snapshot_%s.db", ago), ago, content}, stored{dated(textName, ago), ago - after, []byte(text)})
		}
		return files
	}
	failure := []byte("Error: context deadline exceeded\n")
	many := func(n int, format string) (files []stored) {
		for i := range n {
			files = append(files, stored{fmt.Sprintf(format, i), recent, idle})
		}
		return files
	}
	full := fmt.Sprintf("v2/Full-00000000-00000050-%d", time.Now().Unix())
	gardener := func(deltas int, change func(files []stored) []stored) []stored {
		files := []stored{{full, time.Hour, fresh}, {"v2/Incr-00000049-00000050-1766102400", 2 * time.Hour, nil}}
		for n := 51; n < 51+deltas; n++ {
			files = append(files, stored{fmt.Sprintf("v2/Incr-%08d-%08[1]d-1766102400", n), recent, withChecksum([]byte(`[{"etcdEvent":{"kv":{}}}]`))})
		}
		return change(files)
	}
	for name, c := range map[string]struct {
		files   []stored
		options Options
		take    string // the end of the chosen file's name
		fails   string // "CHECK VERDICT", of the findings about the choice; "": all hold
		says    string // in a finding or a note; "": nothing disagrees
	}{
		"the same snapshot every night": {files: []stored{{today, recent, old}, {yesterday, oneDay, old}}, take: today, fails: "young-enough violated", says: "21.0 days older than the file"},
		"an idle etcd":                  {files: []stored{{today, recent, idle}, {yesterday, oneDay, idle}}, take: today},
		"a stale member without Leases": {files: []stored{{today, recent, idleBefore}, {yesterday, oneDay, idle}}, take: today, says: "revisions and dates disagree"},
		"a Lease in JSON":               {files: one(snapshotWith(t, "cp-1", 9, []byte(`{"kind":"Lease","spec":{"renewTime":"2020-01-02T03:04:05.000000Z"}}`))), fails: "young-enough violated", says: "2020-01-02T03:04:05Z"},
		"an encrypted Lease":            {files: one(snapshotWith(t, "cp-1", 9, []byte("k8s:enc:aescbc:v1:key1:x")))},
		"the Lease of a dead node":      {files: one(snapshotWith(t, "cp-1", 9, leaseOf(t, recent), leaseOf(t, threeWeeks)))},
		"one Lease from the future":     {files: one(snapshotWith(t, "cp-1", 9, leaseOf(t, threeWeeks), leaseOf(t, -oneDay))), fails: "young-enough violated", says: "last renewed 21.0 days"},
		"all Leases from the future":    {files: one(snapshotWith(t, "cp-1", 9, leaseOf(t, -oneDay))), fails: "young-enough inconclusive", says: "clock skew"},
		"no Lease":                      {files: one(idle), says: "it has no readable Kubernetes Lease"},
		"large writes after a Lease":    {files: one(snapshotWith(t, "cp-1", 9, leaseOf(t, threeWeeks), make([]byte, 17<<20))), fails: "young-enough violated", says: "last renewed 21.0 days"},

		"copied":                     {files: []stored{{today, recent + 2*time.Second, fresh}, {long, recent, old}}, take: today, says: "disagree"},
		"copied slowly, no Leases":   {files: []stored{{today, time.Hour, idle}, {long, recent, idleBefore}}, take: today, says: "disagree"},
		"copied after a restore":     {files: []stored{{today, time.Hour, restored}, {long, recent, old}}, take: today, says: "disagree"},
		"copied with an old ruin":    {files: []stored{{today, recent + time.Second, fresh}, {long, recent, old[:9000]}}, take: today, says: "disagree"},
		"copied with a new ruin":     {files: []stored{{today, time.Hour, fresh[:9000]}, {long, recent, old}}, take: today, fails: "snapshot-whole violated", says: "disagree"},
		"copied, by weekdays":        {files: []stored{{"etcd-monday", recent, fresh}, {"etcd-tuesday", recent, old}}, take: "monday", says: "disagree"},
		"all with one time":          {files: []stored{{"z/" + long, recent, old}, {"a/" + today, recent, fresh}}, take: today},
		"a name from the future":     {files: []stored{{today, recent, fresh}, {"etcd-2099-01-01.db", threeWeeks, old}}, take: today, says: "disagree"},
		"the newest under two names": {files: []stored{{today, recent, fresh}, {"latest.db", recent, fresh}}, take: today},
		"an old copy after a ruin":   {files: []stored{{today, time.Hour, fresh[:9000]}, {"restore-test.db", recent, old}}, take: today, fails: "snapshot-whole violated", says: "disagree"},
		"more rivals than are read":  {files: many(40, "etcd-%d.db"), fails: "right-cluster inconclusive", says: "only 32 were compared"},
		"an old name on a new file":  {files: []stored{{long, recent, idle}}, says: "differs from its modification date"},

		"a truncated bundle":          {files: []stored{{"k0s_backup.tar.gz", recent, bundleOf(t, "etcd-snapshot.db", fresh)[:200]}, {"before-upgrade.db", time.Hour, fresh}}, take: ".gz", fails: "snapshot-whole violated"},
		"a bundle without a snapshot": {files: []stored{{"k0s-2.tar.gz", recent, bundleOf(t, "ca.crt", nil)}, {"k0s-1.tar.gz", time.Hour, bundleOf(t, "etcd.db", fresh)}}, take: "2.tar.gz", fails: "snapshot-whole violated"},
		"armored by gpg":              {files: beside("etcd.db.asc", "-----BEGIN PGP MESSAGE-----\n\nAAAA\n"), take: ".asc", fails: "snapshot-whole violated"},
		"encrypted without a header":  {files: beside("nightly.bin", strings.Repeat("\x00\x9f\x17", 2000)), take: ".bin", fails: "snapshot-whole violated"},
		"base64":                      {files: beside("nightly.b64", strings.Repeat("QUJD", 2000)), take: ".b64", fails: "snapshot-whole violated"},
		"empty, named like a marker":  {files: []stored{{"etcd-2-complete", recent, nil}, {"etcd-1-complete", time.Hour, fresh}}, take: "2-complete", fails: "snapshot-whole violated"},
		"etcdctl, or a core dump":     {files: beside("etcdctl", "\x7fELF"+strings.Repeat("\x00", 5000)), take: "etcd.db"},
		"thumbnails":                  {files: beside("Thumbs.db", strings.Repeat("\xd0\x00", 5000)), take: "etcd.db"},
		"a bundle with db.key":        {files: beside("pki.tar.gz", string(bundleOf(t, "db.key", []byte("key")))), take: "etcd.db"},
		"an earlier upload broke off": {files: append(one(fresh), stored{"etcd.db.1a2b.partial", time.Hour, fresh[:9000]}), take: "etcd.db"},
		"a signature":                 {files: beside("etcd.db.asc", "-----BEGIN PGP SIGNATURE-----\n\nAAAA\n"), take: "etcd.db"},
		"a certificate":               {files: beside("pki/ca", "-----BEGIN CERTIFICATE-----\nAAAA\n"), take: "etcd.db"},
		"a certificate in DER":        {files: beside("pki/ca.cer", "\x30\x82\x03\x00\x30\x82"), take: "etcd.db"},
		"a lock":                      {files: beside("backup.lock", ""), take: "etcd.db"},
		"a marker":                    {files: beside("etcd.db.uploaded", ""), take: "etcd.db"},
		"a marker, and a command":     {files: beside("LATEST", "etcd.db\n"), options: Options{Unpacking: Unpacking{DecryptCommand: "false"}}, take: "etcd.db"},

		"a running upload":           {files: append(one(fresh), stored{"etcd.db.1a2b3c4d.partial", time.Minute, fresh[:9000]}), take: "etcd.db", says: "may still be running: etcd.db.1a2b3c4d.partial"},
		"an upload that stopped":     {files: []stored{{"etcd.db.tmp", time.Hour, fresh[:9000]}, {"etcd.db", 2 * time.Hour, fresh}}, take: ".tmp", fails: "snapshot-whole violated"},
		"an upload after a bad one":  {files: []stored{{"3.db.tmp", time.Minute, fresh[:9000]}, {"2.db.tmp", time.Hour, fresh[:9000]}, {"1.db", 2 * time.Hour, fresh}}, take: "2.db.tmp", fails: "snapshot-whole violated"},
		"an upload after an old one": {files: []stored{{"etcd.db.tmp", time.Minute, fresh}, {"etcd.db", threeWeeks, old}}, take: "etcd.db", fails: "young-enough violated"},
		"only a temporary file":      {files: []stored{{"etcd.db.tmp", time.Minute, fresh}, {"backup.log", time.Hour, failure}}, take: ".tmp"},

		"a dated inventory":            {files: nightly("hosts-%s", "[etcd]\n192.0.2.11\n", 3*time.Second), take: ".db", says: "not snapshots: hosts-"},
		"a dated token":                {files: nightly("token-%s", "made-up\n", 3*time.Second), take: ".db"},
		"a dated token, written first": {files: nightly("token-%s", "made-up\n", -3*time.Second), take: ".db"},
		"a dated copy of a setting":    {files: nightly("hosts-%s.backup", "[etcd]\n", 3*time.Second), take: ".db"},
		"dated JSON":                   {files: nightly("members-%s", `{"members":[{"name":"cp-1"}]}`, 3*time.Second), take: ".db"},
		"a dated key in base64":        {files: nightly("aescbc-%s", "bWFkZS11cCwgYW5kIHRoaXJ0eS10d28gYnl0ZXMhISE=\n", 3*time.Second), take: ".db"},
		"a dated list of keys":         {files: nightly("keys-%s", strings.Repeat("/registry/pods/kube-system/a\n\n", 900), 3*time.Second), take: ".db"},
		"a dated table in colour":      {files: nightly("health-%s", "\x1b[32m│ cp-1 │ läuft │\x1b[0m\r\n", 3*time.Second), take: ".db"},
		"a long listing of a backup":   {files: nightly("snapshot_%s.db.keys", strings.Repeat("/registry/pods/a 1\n", 900), 3*time.Second), take: ".db"},
		"a message in a dated series":  {files: []stored{{dated("a-%s", 0), recent, failure}, {dated("b-%s", 0), time.Hour, fresh}, {dated("a-%s", oneDay), oneDay, old}}, take: dated("a-%s", 0), fails: "snapshot-whole violated"},
		"a message named as database":  {files: []stored{{today, recent, failure}, {"before-upgrade.db", time.Hour, fresh}}, take: today, fails: "snapshot-whole violated"},

		"two clusters":                  {files: kops(fresh[:9000], events), take: "etcd.backup.gz", fails: "right-cluster inconclusive", says: "members: cp-1"},
		"two clusters, named alike":     {files: []stored{{"a-" + today, recent, fresh}, {"b-" + today, time.Hour, restored}}, fails: "right-cluster inconclusive", says: "b-etcd"},
		"another that cannot be read":   {files: []stored{{"a/" + today, recent, fresh}, {"b/" + long, threeWeeks, nil}}, fails: "right-cluster inconclusive", says: "cannot be read"},
		"two servers of one cluster":    {files: []stored{{"server-1-" + today, recent, fresh}, {"server-2-" + today, recent + time.Second, fresh}}},
		"one from before a restore":     {files: []stored{{today, recent, restored}, {"before-upgrade.db", threeWeeks, old}}, take: today},
		"two clusters, numbered":        {files: []stored{{"1001/" + today, recent, fresh}, {"1002/" + today, recent + 2*time.Minute, staging}}, fails: "right-cluster inconclusive", says: "members: staging-1"},
		"two clusters with equal IDs":   {files: []stored{{"a-" + today, recent, fresh}, {"b-" + today, time.Hour, snapshotWith(t, "b#cp-1", 9)}}, fails: "right-cluster inconclusive", says: "members: b"},
		"another without its snapshot":  {files: []stored{{today, recent, fresh}, {"b-2.tgz", time.Hour, bundleOf(t, "ca.crt", nil)}, {"b-1.tgz", oneDay, bundleOf(t, "db", events)}}, fails: "right-cluster inconclusive", says: "members: events-1"},
		"as many series as are read":    {files: many(9, "cp%d/"+today)},
		"another after those":           {files: append(many(9, "cp%d/"+today), stored{"events/" + today, time.Hour, events}), fails: "right-cluster inconclusive", says: "ended after 8 backups"},
		"more series, and a member":     {files: many(10, "cp%d/"+today), options: Options{Member: "cp-1"}, says: "members are [cp-1]"},
		"all nodes were replaced":       {files: []stored{{"new.db", recent, snapshotWith(t, "new", 9, leaseOf(t, recent, "uid"))}, {"old.db", threeWeeks, snapshotWith(t, "old", 5, leaseOf(t, threeWeeks, "uid"))}}},
		"the job of another has died":   {files: []stored{{"new.db", recent, staging}, {"old.db", threeWeeks, old}}, fails: "right-cluster inconclusive", says: "old.db"},
		"the job changed its cluster":   {files: []stored{{today, recent, staging}, {yesterday, oneDay, fresh}}, says: "the cluster has changed"},
		"it left the expected member":   {files: []stored{{today, recent, staging}, {yesterday, oneDay, fresh}}, options: Options{Member: "cp-1"}, take: today, fails: "right-cluster violated"},
		"the member in a shared series": {files: []stored{{"etcd-1.db", recent, fresh}, {"etcd-2.db", recent + time.Second, staging}}, options: Options{Member: "cp-1"}, take: "1.db"},
		"its newest has rotten pages":   {files: []stored{{today, recent, rotten}, {yesterday, oneDay, fresh}}, options: Options{Member: "cp-1"}, take: today, fails: "snapshot-whole violated"},
		"the expected member":           {files: kops(fresh, events[:9000]), options: Options{Member: "cp-1"}, says: "members are [cp-1]"},
		"its newest is truncated":       {files: kops(fresh[:9000], events), options: Options{Member: "cp-1"}, fails: "snapshot-whole violated"},
		"its only one is truncated":     {files: []stored{{"a/etcd.db", time.Hour, fresh[:9000]}, {"b/etcd.db", recent, events}}, options: Options{Member: "cp-1"}, take: "a/etcd.db", fails: "snapshot-whole violated"},
		"no backup has the member":      {files: kops(fresh, events), options: Options{Member: "cp-9"}, fails: "snapshot-whole violated", says: "has the member cp-9"},
		"a named file lacks the member": {files: one(events), options: Options{Snapshot: "etcd.db", Member: "cp-1"}, fails: "right-cluster violated"},

		"many deltas": {files: gardener(1200, func(f []stored) []stored { return f }), take: full, says: "1,200 deltas without damage or gap; deltas were not applied"},
		"a truncated delta": {files: gardener(3, func(f []stored) []stored {
			f[3].content = f[3].content[:40]
			return f
		}), take: full, fails: "deltas-whole violated", says: "Incr-00000052"},
		"a missing delta": {files: gardener(3, func(f []stored) []stored { return append(f[:2], f[3:]...) }), take: full, fails: "deltas-whole violated", says: "revisions 51 to 51"},
	} {
		t.Run(name, func(t *testing.T) {
			o := c.options
			o.Snapshot, o.MaxAge = filepath.Join(folderOf(t, c.files), o.Snapshot), 26*time.Hour
			r, err := chosen(t, o)
			if err != nil {
				t.Fatal(err)
			}
			said, fails := strings.Join(r.report.Notes, "\n"), ""
			for _, check := range []string{"snapshot-whole", "right-cluster", "deltas-whole", "young-enough"} {
				if f, ok := verdicts(r.report)[check]; ok {
					if said += "\n" + f.Detail; f.Verdict != held {
						fails = cmp.Or(fails, fmt.Sprint(check, " ", f.Verdict))
					}
				}
			}
			if !strings.HasSuffix(r.report.Source.Object, c.take) || !strings.EqualFold(fails, c.fails) || !strings.Contains(said, c.says) || c.says == "" && strings.Contains(said, "disagree") {
				t.Errorf("took %q with %q, want %q with %q and %q:\n%s", r.report.Source.Object, fails, c.take, c.fails, c.says, said)
			}
		})
	}
}

func TestMaxAgeIsAboutTheNewestWithARandomPick(t *testing.T) {
	old := snapshotWith(t, "cp-1", 20, leaseOf(t, threeWeeks))
	for want, newest := range map[harness.Verdict][]byte{held: snapshotWith(t, "cp-1", 50, leaseOf(t, time.Hour)), violated: old} {
		dir := folderOf(t, []stored{{"etcd-3.db", time.Hour, newest}, {"etcd-2.db", threeWeeks, old}, {"etcd-1.db", threeWeeks, old}})
		for taken := map[string]bool{}; len(taken) < 3; {
			r, err := chosen(t, Options{Snapshot: dir, Random: true, MaxAge: oneDay})
			if f := verdicts(r.report)["young-enough"]; err != nil || f.Verdict != want {
				t.Fatalf("%s is %s, want %s: %s, %v", r.report.Source.Object, f.Verdict, want, f.Detail, err)
			}
			taken[r.report.Source.Object] = true
		}
	}
}

// A checksum covers damaged pages too, and a file without one has nothing else to show them.
func TestDamagedPagesAreAViolation(t *testing.T) {
	sound := snapshotWith(t, "cp-1", 20)
	damaged, freelists := bytes.Clone(sound[:len(sound)-sha256.Size]), 0
	for page := range slices.Chunk(damaged, os.Getpagesize()) {
		const kindAt, countAt, listAt, freelist = 8, 10, 16, 0x10
		if page[kindAt] == freelist && page[countAt] >= 2 {
			copy(page[listAt:], page[listAt+8:][:8]) // a page is freed twice
			freelists++
		}
	}
	if freelists == 0 {
		t.Fatal("the snapshot has no freelist to damage")
	}
	for _, skip := range []bool{false, true} {
		content := damaged
		if !skip {
			content = withChecksum(damaged)
		}
		r, err := chosen(t, Options{Snapshot: folderOf(t, []stored{{"etcd-2.db", time.Minute, content}, {"etcd-1.db", time.Hour, sound}}), SkipHashCheck: skip})
		if f := verdicts(r.report)["snapshot-whole"]; err != nil || f.Verdict != violated || !strings.Contains(f.Detail, "its database is corrupt: page") {
			t.Errorf("with SkipHashCheck %v: got %s, %q, %v, want a violation that names the page", skip, f.Verdict, f.Detail, err)
		}
	}
}

// What cannot be read ends a rehearsal without a verdict, unless it cannot be a backup or hold one.
func TestUnreadableFilesAreNotPassedOver(t *testing.T) {
	if os.Geteuid() == 0 {
		t.Skip("root can read every file")
	}
	content := snapshotWith(t, "cp-1", 20)
	for name, ends := range map[string]bool{"lost+found": false, "ca.key": false, "new": true, "etcd-2.db": true} {
		dir := folderOf(t, []stored{{"etcd-1.db", time.Hour, content}, {"etcd-2.db", time.Minute, content}, {"ca.key", 0, content[:9]}, {"lost+found/#12", 0, content}, {"new/x", 0, nil}})
		path := filepath.Join(dir, name)
		if err := os.Chmod(path, 0); err != nil {
			t.Fatal(err)
		}
		if _, err := chosen(t, Options{Snapshot: dir}); errors.Is(err, fs.ErrPermission) != ends || !ends && err != nil {
			t.Errorf("%s: got %v, want permission error=%v", name, err, ends)
		}
		if err := os.Chmod(path, 0o700); err != nil {
			t.Fatal(err)
		}
	}
}

func TestARehearsalDoesNotHoldAfterSkippingAnUnidentifiedFile(t *testing.T) {
	backup := stored{"etcd-1.db", time.Hour, snapshotWith(t, "cp-1", 50)}
	binary := []byte(strings.Repeat("\x00\x91\xfe\x07", 200))
	for name, c := range map[string]struct {
		other stored
		want  harness.Verdict
	}{
		"unknown binary data":       {stored{"latest.bin", time.Minute, binary}, harness.Inconclusive},
		"an error message":          {stored{"latest", time.Minute, []byte("Error: context deadline exceeded\n")}, harness.Inconclusive},
		"an empty file":             {stored{"latest", time.Minute, nil}, harness.Inconclusive},
		"large data named as a log": {stored{"backup.log", time.Minute, []byte(strings.Repeat(string(binary), 30))}, harness.Inconclusive},
		"older binary data":         {stored{"latest.bin", oneDay, binary}, held},
		"a log":                     {stored{"backup.log", time.Minute, []byte("saved the snapshot\n")}, held},
		"a marker":                  {stored{"backup.done", time.Minute, nil}, held},
		"a signature":               {stored{"etcd-1.db.sig", time.Minute, binary}, held},
		"a script":                  {stored{"save", time.Minute, []byte("#!/bin/sh\n")}, held},
	} {
		dir := folderOf(t, []stored{c.other, backup})
		for _, o := range []Options{{SkipUnidentified: true}, {}, {Member: "cp-1"}, {Random: true}} {
			o.Snapshot = dir
			r, err := chosen(t, o)
			if err != nil {
				t.Fatalf("%s: got %v, want no error", name, err)
			}

			want := c.want
			if o.SkipUnidentified {
				want = held
			}
			if got := verdictOnSkipped(r); got != want {
				t.Errorf("%s, %+v: got %s, want %s", name, o, got, want)
			}
		}
	}
}

func TestARehearsalCountsTheFilesThatItDropped(t *testing.T) {
	own := snapshotWith(t, "cp-1", 50)
	other := snapshotWith(t, "events-1", 70)
	encrypted := []byte("age-encryption.org/v1\n-> X25519 " + strings.Repeat("\x00\x91\xfe\x07", 2000))
	var series []stored
	for i := range 5 {
		series = append(series, stored{fmt.Sprintf("b/events-%d.db", i), time.Duration(10-i) * time.Minute, other})
	}

	for name, c := range map[string]struct {
		member string
		others []stored
		want   harness.Verdict
	}{
		"encrypted, in another folder": {"cp-1", []stored{{"b/etcd-2.db.age", time.Minute, encrypted}}, harness.Inconclusive},
		"damaged, in another folder":   {"cp-1", []stored{{"b/etcd-2.db", time.Minute, own[:5000]}}, harness.Inconclusive},
		"a running upload":             {"", []stored{{"a/etcd-2.db.partial", time.Minute, own}}, harness.Inconclusive},
		"a part of an upload":          {"", []stored{{"a/etcd-2.db.part", time.Minute, own}}, harness.Inconclusive},
		"an older part":                {"", []stored{{"a/etcd-0.db.part", oneDay, own}}, held},
		"older and encrypted":          {"cp-1", []stored{{"b/etcd-0.db.age", oneDay, encrypted}}, held},
		"backups of another cluster":   {"cp-1", series, held},
	} {
		dir := folderOf(t, append(c.others, stored{"a/etcd-1.db", time.Hour, own}))
		r, err := chosen(t, Options{Snapshot: dir, Member: c.member})
		if err != nil {
			t.Fatalf("%s: got %v, want no error", name, err)
		}
		if got := verdictOnSkipped(r); got != c.want {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}

// verdictOnSkipped returns the verdict of newer-files-identified, which is reported only if there is such a file.
func verdictOnSkipped(r *rehearsal) harness.Verdict {
	if f, isReported := verdicts(r.report)["newer-files-identified"]; isReported {
		return f.Verdict
	}
	return held
}
