package dataset

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"runtime/debug"
	"slices"
	"time"

	bolt "go.etcd.io/bbolt"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/server/v3/storage/mvcc"
	"go.etcd.io/etcd/server/v3/storage/schema"
	"golang.org/x/sys/unix"
	"google.golang.org/protobuf/proto"

	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// Facts holds the metadata of a snapshot file.
type Facts struct {
	Revision       int64    // revision at which a restored cluster starts; 1 if nothing was ever written
	Compacted      int64    // last compacted revision; 0 if never compacted
	StorageVersion string   // such as "3.6.0"; empty if written by etcd before 3.6 or by a tool
	ClusterVersion string   // version of the source cluster; empty if the file was restored or generated
	Auth           bool     // authentication is enabled
	Leases         int      // number of granted leases
	Alarms         []string // active alarm types, such as "NOSPACE", sorted and unique
	Members        []string // sorted member names of the source cluster; empty if the file was restored
	MemberIDs      []string // IDs of those members, in hex; not in the order of Members
	RemovedIDs     []string // IDs of the members that were removed from the cluster, in hex
	PeerURLs       []string // peer URLs of those members; not in the order of Members
	LeaseUID       string   // UID of kube-controller-manager's Lease, if found; it survives restores and node changes
	// Renewed is the latest renewal time of a Kubernetes Lease, or nil if no Lease is readable. Times in the future are used
	// only if there is no other.
	Renewed *time.Time
}

// ExamineFile reads the metadata of an open file whose checksum has been verified, and which may have been unlinked. It reads only
// the most recent writes, regardless of the file size. It returns ErrDamaged if the file is not an etcd database.
func ExamineFile(file *os.File) (Facts, error) {
	return examine(file.Name(), func(name string, _ int, _ os.FileMode) (*os.File, error) {
		fd, err := unix.FcntlInt(file.Fd(), unix.F_DUPFD_CLOEXEC, 0) // bbolt closes the descriptor that it is given
		return os.NewFile(uintptr(fd), name), err
	})
}

func examine(path string, open func(string, int, os.FileMode) (*os.File, error)) (f Facts, err error) {
	// A corrupt page can cause a memory fault, which must not crash the process.
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	defer func() {
		if r := recover(); r != nil {
			f = Facts{}
			err = hint.Add(Damage(fmt.Sprintf("its checksum is correct, but its database pages are invalid (%v)", r)),
				"the database was already corrupt when the snapshot was taken: use an older backup")
		}
	}()
	db, err := bolt.Open(path, 0, &bolt.Options{ReadOnly: true, Timeout: time.Second, OpenFile: open})
	if err != nil {
		return Facts{}, hint.Add(Damage(fmt.Sprintf("its checksum is correct, but it is not a database (%v)", err)),
			"pass a file written by `etcdctl snapshot save`")
	}
	defer func() { err = errors.Join(err, db.Close()) }()
	err = db.View(func(tx *bolt.Tx) error {
		f = Facts{}
		return f.read(tx)
	})
	return f, err
}

func (f *Facts) read(tx *bolt.Tx) error {
	records := tx.Bucket(schema.Key.Name())
	if records == nil {
		return hint.Add(Damage("it is not an etcd database: it has no key bucket"), "pass a file written by `etcdctl snapshot save`")
	}
	f.readLeases(records)
	f.Revision = 1
	if k, _ := records.Cursor().Last(); k != nil {
		f.Revision = max(f.Revision, mvcc.BytesToRev(k).Main)
	}
	if meta := tx.Bucket(schema.Meta.Name()); meta != nil {
		f.StorageVersion = string(meta.Get(schema.MetaStorageVersionName))
		if k := meta.Get(schema.FinishedCompactKeyName); k != nil {
			f.Compacted = mvcc.BytesToRev(k).Main
		}
		if k := meta.Get(schema.ScheduledCompactKeyName); k != nil { // etcd completes a scheduled compaction at startup
			f.Compacted = max(f.Compacted, mvcc.BytesToRev(k).Main)
		}
		f.Revision = max(f.Revision, f.Compacted)
	}
	if cluster := tx.Bucket(schema.Cluster.Name()); cluster != nil {
		f.ClusterVersion = string(cluster.Get(schema.ClusterClusterVersionKeyName))
	}
	if auth := tx.Bucket(schema.Auth.Name()); auth != nil {
		enabled := auth.Get(schema.AuthEnabledKeyName)
		f.Auth = len(enabled) == 1 && enabled[0] == 1
	}
	_ = each(tx.Bucket(schema.Lease.Name()), func(_, _ []byte) error { f.Leases++; return nil })
	if err := each(tx.Bucket(schema.Alarm.Name()), func(k, _ []byte) error {
		var alarm pb.AlarmMember
		if err := proto.Unmarshal(k, &alarm); err != nil {
			return Damage(fmt.Sprintf("it contains an unreadable alarm record (%v)", err))
		}
		f.Alarms = append(f.Alarms, alarm.Alarm.String())
		return nil
	}); err != nil {
		return err
	}
	slices.Sort(f.Alarms)
	f.Alarms = slices.Compact(f.Alarms)
	if err := each(tx.Bucket(schema.Members.Name()), func(id, v []byte) error {
		var member struct {
			Name     string   `json:"name"`
			PeerURLs []string `json:"peerURLs"`
		}
		if err := json.Unmarshal(v, &member); err != nil {
			return Damage(fmt.Sprintf("it contains an unreadable member record (%v)", err))
		}
		f.MemberIDs = append(f.MemberIDs, string(id))
		f.PeerURLs = append(f.PeerURLs, member.PeerURLs...)
		f.Members = append(f.Members, cmp.Or(member.Name, "a member that was never started"))
		return nil
	}); err != nil {
		return err
	}
	slices.Sort(f.Members)
	return each(tx.Bucket(schema.MembersRemoved.Name()), func(id, _ []byte) error {
		f.RemovedIDs = append(f.RemovedIDs, string(id))
		return nil
	})
}

func each(b *bolt.Bucket, do func(k, v []byte) error) error {
	if b == nil {
		return nil
	}
	return b.ForEach(do)
}
