//go:build unix

package operator

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"sync/atomic"
	"time"

	"github.com/etcd-firedrill/firedrill/harness/internal/system/files"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/owner"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// The directories of a Desk.
const (
	deskDir    = "desk" // the Desk itself, in the drill's directory
	binDir     = "bin"
	pkiDir     = "pki"
	backupsDir = "backups"
	workDir    = "work"
)

// The certificates on a desk.
const (
	caFile   = "ca.crt"
	certFile = "client.crt"
	keyFile  = "client.key"
)

// tools are the names under which the firedrill binary is installed in the desk's bin directory.
var tools = []string{"firedrill", "etcdctl", "etcdutl"}

// maxSocket is a length in bytes that every system allows for a Unix socket path (Linux allows 107, others 103). socketName is
// the part of it that is reserved for the file name.
const (
	maxSocket  = 99
	socketName = 16
)

// CheckTemp returns an error if the path of TMPDIR is too long for the desk of a drill with this ID. It creates nothing.
func CheckTemp(drill string) error {
	base := owner.DefaultBase()
	if temp, err := owner.Resolve(filepath.Dir(base)); err == nil { // fails if the directory does not exist yet
		base = filepath.Join(temp, filepath.Base(base))
	}
	return checkLength(base, drill)
}

func checkLength(base, drill string) error {
	if n := len(filepath.Join(base, drill, deskDir)) + len("/") + socketName; n > maxSocket {
		return hint.Add(fmt.Errorf("the path %s is too long: a Unix socket path under it would have %d bytes, and the limit is %d", base, n, maxSocket),
			"set TMPDIR to a directory with a shorter path")
	}
	return nil
}

// Desk is the operator's workspace during a drill: a private directory with tools, certificates and backups. All methods except
// Close are safe for concurrent use.
type Desk struct {
	dir      string       // absolute, with symlinks resolved
	own      *owner.Owner // nil if the runtime holds the drill's lock
	certs    atomic.Bool
	programs atomic.Uint64 // how many were started
}

// OpenDesk creates the desk for a drill ID under base ("" means owner.DefaultBase). Usually the runtime already holds the lock
// for that ID, and releases it after the desk is closed. Otherwise the desk takes the lock.
func OpenDesk(base, drill string) (_ *Desk, err error) {
	defer func() {
		if err != nil {
			err = fmt.Errorf("create the workspace of drill %s: %w", drill, err)
		}
	}()
	if base, err = owner.Base(base); err != nil {
		return nil, err
	}
	d := &Desk{dir: filepath.Join(base, drill, deskDir)}
	if err := checkLength(base, drill); err != nil {
		return nil, err
	}
	if d.own, err = owner.Claim(base, drill); err != nil && !errors.Is(err, owner.ErrAlive) {
		return nil, err
	}
	if err := os.Mkdir(d.dir, 0o700); err != nil {
		return nil, errors.Join(err, d.release(false)) // an existing directory is not ours to remove
	}
	if err := d.populate(); err != nil {
		return nil, errors.Join(err, d.clear(false))
	}
	return d, nil
}

func (d *Desk) populate() error {
	for _, dir := range []string{binDir, pkiDir, backupsDir, workDir} {
		if err := os.Mkdir(filepath.Join(d.dir, dir), 0o700); err != nil {
			return err
		}
	}
	if d.own != nil {
		if err := os.WriteFile(filepath.Join(d.own.Dir(), owner.StandaloneDesk), nil, 0o600); err != nil {
			return err
		}
	}
	if err := d.Kubeconfig([]byte(noKubernetes)); err != nil {
		return err
	}
	own := filepath.Join(d.dir, binDir, tools[0])
	if err := installExecutable(own); err != nil {
		return err
	}
	for _, tool := range tools[1:] {
		if err := os.Symlink(tools[0], filepath.Join(d.dir, binDir, tool)); err != nil {
			return err
		}
	}
	return nil
}

// installExecutable puts the running program at path, as a hard link if possible, and otherwise as a copy. A symbolic link
// through our process ID would also expose the files that we have open.
func installExecutable(path string) error {
	const running = "/proc/self/exe"
	known, err := os.Executable()
	if err != nil {
		return err
	}
	source := known
	if now, err := os.Stat(running); err == nil {
		source = running // the executable may have been replaced at its original path
		if named, err := os.Stat(known); err == nil && os.SameFile(now, named) && os.Link(known, path) == nil {
			return nil
		}
	}
	from, err := os.Open(source)
	if err != nil {
		return err
	}
	defer from.Close()
	to, err := os.OpenFile(path, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o700)
	if err != nil {
		return err
	}
	_, err = io.Copy(to, from)
	return errors.Join(err, to.Close())
}

// Dir returns the desk's directory. The path is short enough to hold a Unix socket with a 16-byte name.
func (d *Desk) Dir() string { return d.dir }

// Work is the directory that programs work in.
func (d *Desk) Work() string { return filepath.Join(d.dir, workDir) }

// Backups is a directory for copies of backups: see Keep.
func (d *Desk) Backups() string { return filepath.Join(d.dir, backupsDir) }

// Certify writes the PEM-encoded CA certificate, client certificate and key to the desk, replacing earlier ones. From then on,
// Environment points etcdctl to them.
func (d *Desk) Certify(ca, cert, key []byte) error {
	for _, f := range []struct {
		name string
		text []byte
	}{{caFile, ca}, {certFile, cert}, {keyFile, key}} {
		if err := files.ReplaceUnsynced(filepath.Join(d.dir, pkiDir, f.name), 0o600, func(to *os.File) error {
			_, err := to.Write(f.text)
			return err
		}); err != nil {
			return fmt.Errorf("copy certificates to the workspace: %w", err)
		}
	}
	d.certs.Store(true)
	return nil
}

// kubeconfigFile is the kubeconfig that points kubectl to the drill's Kubernetes cluster.
const kubeconfigFile = "kubeconfig"

// noKubernetes is a kubeconfig with an invalid server. Without it, kubectl would use the caller's real cluster.
const noKubernetes = `apiVersion: v1
kind: Config
clusters: [{name: none, cluster: {server: "https://this-drill-has-no-kubernetes.invalid"}}]
contexts: [{name: none, context: {cluster: none, user: none}}]
users: [{name: none, user: {token: none}}]
current-context: none
`

// Kubeconfig makes kubectl at the desk reach the drill's Kubernetes.
func (d *Desk) Kubeconfig(text []byte) error {
	err := files.ReplaceUnsynced(filepath.Join(d.dir, kubeconfigFile), 0o600, func(to *os.File) error {
		_, err := to.Write(text)
		return err
	})
	if err != nil {
		return fmt.Errorf("write a kubeconfig to the workspace: %w", err)
	}
	return nil
}

// copyChunk is how many bytes are copied between checks for cancellation.
const copyChunk = 64 << 20

// Keep puts a copy of a file among the backups, under a name that may have directories in it. It is a copy, so that a
// program cannot change the original. It appears only when it is complete.
func (d *Desk) Keep(ctx context.Context, name, from string) error {
	if !filepath.IsLocal(name) {
		return fmt.Errorf("copy backup %q to the workspace: not a valid name for a backup file", name)
	}
	in, err := os.Open(from)
	if err != nil {
		return fmt.Errorf("copy backup %s to the workspace: %w", name, err)
	}
	defer in.Close()
	at := filepath.Join(d.dir, backupsDir, name)
	if err := os.MkdirAll(filepath.Dir(at), 0o700); err != nil {
		return fmt.Errorf("copy backup %s to the workspace: %w", name, err)
	}
	err = files.ReplaceUnsynced(at, 0o600, func(to *os.File) error {
		for {
			if ctx.Err() != nil {
				return context.Cause(ctx)
			}
			if _, err := io.CopyN(to, in, copyChunk); errors.Is(err, io.EOF) {
				return nil
			} else if err != nil {
				return err
			}
		}
	})
	if err != nil {
		return fmt.Errorf("copy backup %s to the workspace: %w", name, err)
	}
	return nil
}

// closeLimit is the time limit for cleaning up a desk, which only kills processes and removes files.
const closeLimit = time.Minute

// Close kills the remaining processes of the desk's programs and removes the desk; with keep its files stay, until
// `firedrill clean` removes them. No Run may be under way.
func (d *Desk) Close(keep bool) error {
	if err := d.clear(keep); err != nil {
		return fmt.Errorf("close the workspace in %s: %w", d.dir, err)
	}
	return nil
}

func (d *Desk) clear(keep bool) error {
	ctx, cancel := context.WithTimeout(context.Background(), closeLimit)
	defer cancel()
	_, err := endAll(ctx, d.dir)
	if !keep {
		err = errors.Join(err, owner.RemoveTree(d.dir))
	}
	return errors.Join(err, d.release(keep || err != nil)) // after an error, keep the lock file so that Sweep finds the leftovers
}

func (d *Desk) release(keep bool) error {
	if d.own == nil {
		return nil
	}
	return d.own.Release(keep)
}

// Sweep cleans up after a drill whose process has exited: it kills the processes that the drill's programs started, and removes
// the desk, if any. dir is the drill's directory with symlinks resolved. The caller must hold its lock (owner.Inherit). Sweep
// returns the number of processes killed.
func Sweep(ctx context.Context, dir string) (ended int, err error) {
	desk := filepath.Join(dir, deskDir)
	if ended, err = endAll(ctx, desk); err == nil {
		err = owner.RemoveTree(desk)
	}
	if err != nil {
		return ended, fmt.Errorf("clean up the workspace %s: %w", desk, err)
	}
	return ended, nil
}
