package lifecycle

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/fixtures/dataset"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/etcdconfig"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/etcdstart"
)

// Forward may put a relay on the ports of an etcd that is about to start. It returns the arguments and the variables that
// move etcd behind the relay. The ports are open until closePorts is called.
type Forward func(etcdconfig.Process) (args, env []string, closePorts func())

// Settings returns the text of harness.EtcdState.Settings. c may be nil.
func Settings(c *etcdconfig.Config) string {
	if c == nil {
		return ""
	}
	return strings.Join(c.Flags(), "\n")
}

// Resolve follows the links in an absolute path, as far as the path exists.
func Resolve(name string) string {
	if resolved, err := filepath.EvalSymlinks(name); err == nil {
		return resolved
	}
	return filepath.Join(Resolve(filepath.Dir(name)), filepath.Base(name))
}

// Volatile are the directories that a machine loses with its power.
var Volatile = []string{"/tmp", "/run", "/var/run", "/dev/shm"}

// IsVolatile reports whether a path lies in one of them.
func IsVolatile(name string) bool {
	return slices.ContainsFunc(Volatile, func(dir string) bool { return strings.HasPrefix(name+"/", dir+"/") })
}

// VolatileProblem returns the text of harness.ProblemVolatile.
func VolatileProblem(dataDir, walDir string) string {
	return fmt.Sprintf("etcd has data in a place that a reboot empties: its data directory is %s, and its write-ahead log is in %s", dataDir, walDir)
}

// Data tells a host's own data from other data. The zero value knows none.
type Data struct{ last *dataset.Log }

// Remember takes the write-ahead log in a directory as the host's own. Call it at boot.
func (d *Data) Remember(walDir string) { d.last, _ = dataset.ReadLog(walDir) }

// WAL is the directory of the write-ahead log of one run of etcd.
type WAL struct {
	Dir  string // "": not known
	seen os.FileInfo
}

// Identify notes which directory has the log. Call it again and again while etcd runs, because a new member has none yet.
// A directory without a log does not count, because etcd replaces it (renameWAL in server/storage/wal).
func (w *WAL) Identify() {
	if w.seen != nil {
		return
	}
	if segments, _ := fs.Glob(os.DirFS(w.Dir), "*.wal"); len(segments) > 0 {
		w.seen, _ = os.Stat(w.Dir)
	}
}

// Exited remembers the log of an etcd that has exited, unless another one was restored in its place while it ran.
func (d *Data) Exited(w WAL) {
	if now, err := os.Stat(w.Dir); w.Dir != "" && (err != nil || w.seen == nil || os.SameFile(now, w.seen)) {
		d.Remember(w.Dir)
	}
}

// Origin adds to a start what the directory of the write-ahead log holds.
func (d *Data) Origin(walDir string, is harness.EtcdStart) harness.EtcdStart {
	log, err := dataset.ReadLog(walDir)
	switch {
	case err != nil: // etcd will report the damage
		return is
	case log == nil:
		is.Data = harness.NoData
		return is
	case d.last != nil && *log == *d.last:
		is.Data = harness.OwnData
	default:
		is.Data = harness.OtherData
	}
	is.ClusterID = log.ClusterID
	is.MemberID = log.MemberID
	return is
}

// IsServer reports whether a command line starts an etcd server, or tries to.
func IsServer(args []string) bool {
	if !etcdstart.IsEtcd(args[0]) {
		return false
	}
	_, err := etcdconfig.Read(etcdconfig.Process{Args: args, ReadFile: func(string) ([]byte, error) { return nil, nil }})
	return !errors.Is(err, etcdconfig.ErrNoServer)
}
