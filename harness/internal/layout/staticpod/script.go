package staticpod

import (
	"archive/tar"
	"fmt"
	"io/fs"
	"path"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout/etcdconfig"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/etcdstart"
)

// follow replaces the Pod's Argv and Env with those of the etcd process that its command starts. It uses Strict mode, because
// the simulated kubelet starts etcd directly, without running the script.
func (p *Pod) follow() error {
	start, err := etcdstart.Follow(etcdconfig.Process{Args: p.Argv, Env: p.Env, Dir: p.Dir}, mountPoints(p.Mounts), etcdstart.Strict)
	if err != nil {
		return err
	}
	p.Argv = start.Etcd.Args
	p.Env = start.Etcd.Env
	if start.Detached {
		p.Flaw = "starts etcd in the background, so its container exits immediately"
	}
	return nil
}

// mountPoints is a container as its manifest describes it: only the mount points are known to exist.
type mountPoints []Mount

func (mountPoints) IsScript(string) bool { return false }

func (mountPoints) Output([]string) (string, bool) { return "", true }

func (mountPoints) Starts(etcdconfig.Process) {}

func (mountPoints) ReadFile(name string) (string, error) {
	return "", fmt.Errorf("it reads %s, %w", name, etcdstart.ErrUnknown)
}

func (mounts mountPoints) Stat(name string) (fs.FileInfo, error) {
	for _, m := range mounts {
		switch {
		case m.Inside != path.Clean(name):
		case strings.HasPrefix(m.Type, "File"), m.Type == "" && path.Ext(m.Inside) != "":
			return (&tar.Header{Size: 1}).FileInfo(), nil
		default:
			return (&tar.Header{Typeflag: tar.TypeDir}).FileInfo(), nil
		}
	}
	return nil, fmt.Errorf("it runs a test of %s, %w", name, etcdstart.ErrUnknown)
}
