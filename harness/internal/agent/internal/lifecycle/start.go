package lifecycle

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/dataset"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/etcdconfig"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/etcdstart"
)

// Forward is called before etcd starts, and may start a fault-injection proxy on etcd's ports. It returns the arguments and
// environment that make etcd listen behind the proxy. closePorts stops the proxy from listening.
type Forward func(etcdconfig.Process) (args, env []string, closePorts func())

// Settings returns the text of harness.EtcdState.Settings. c may be nil.
func Settings(c *etcdconfig.Config) string {
	if c == nil {
		return ""
	}
	flags := c.Flags()
	for i, flag := range flags { // another line of a value must not look like a setting
		flags[i] = strings.ReplaceAll(flag, "\n", " ")
	}
	return strings.Join(flags, "\n")
}

// Resolve follows the links in an absolute path, as far as the path exists.
func Resolve(name string) string {
	if resolved, err := filepath.EvalSymlinks(name); err == nil {
		return resolved
	}
	return filepath.Join(Resolve(filepath.Dir(name)), filepath.Base(name))
}

// VolatileProblem returns the text of harness.ProblemVolatile.
func VolatileProblem(dataDir, walDir string) string {
	return fmt.Sprintf("etcd has data in a place that a reboot empties: its data directory is %s, and its write-ahead log is in %s", dataDir, walDir)
}

// JoinProblems returns one text for all problems that are not "". A drill excuses a text that it saw before the disaster, so an
// old problem must not hide a new one.
func JoinProblems(problems ...string) string {
	found := slices.DeleteFunc(slices.Clone(problems), func(problem string) bool { return problem == "" })
	return strings.Join(slices.Compact(found), "; ")
}

// Data determines whether etcd starts with the data that it last used on this host, or with other data such as a restored
// snapshot. The zero value remembers no data.
type Data struct{ last *dataset.Log }

// Remember takes the write-ahead log in a directory as the host's own. Call it at boot.
func (d *Data) Remember(walDir string) { d.last, _ = dataset.ReadLog(walDir) }

// WAL is the directory of the write-ahead log of one run of etcd.
type WAL struct {
	Dir  string // "": not known
	seen os.FileInfo
}

// Identify records the identity of w.Dir, so that Exited can detect a replacement. Call it repeatedly while etcd runs, because
// a new member has no log at first. A directory without a log is ignored, because etcd itself replaces it (renameWAL in
// server/storage/wal).
func (w *WAL) Identify() {
	if w.seen != nil {
		return
	}
	if segments, _ := fs.Glob(os.DirFS(w.Dir), "*.wal"); len(segments) > 0 {
		w.seen, _ = os.Stat(w.Dir)
	}
}

// Exited remembers the write-ahead log as the host's own after etcd exits, unless the directory was replaced while etcd was
// running.
func (d *Data) Exited(w WAL) {
	if now, err := os.Stat(w.Dir); w.Dir != "" && (err != nil || w.seen == nil || os.SameFile(now, w.seen)) {
		d.Remember(w.Dir)
	}
}

// Origin returns is with the fields Data, ClusterID and MemberID set from the write-ahead log in walDir.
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
