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
func (p *Pod) follow(readFile ReadFile) error {
	files := mountedFiles{mounts: p.Mounts, readFile: readFile}
	start, err := etcdstart.Follow(etcdconfig.Process{Args: p.Argv, Env: p.Env, Dir: p.Dir}, files, etcdstart.Strict)
	if err != nil {
		return err
	}
	p.Argv = start.Etcd.Args
	p.Env = start.Etcd.Env
	if start.Detached {
		p.Flaws = append(p.Flaws, "starts etcd in the background, so its container exits immediately")
	}
	return nil
}

// ReadFile reads a file of the Pod's host.
type ReadFile func(name string) ([]byte, error)

// mountedFiles is a container without its image: only the mount points and the host's files in them are known to exist.
type mountedFiles struct {
	mounts   []Mount
	readFile ReadFile // nil: the host's files are unknown
}

func (mountedFiles) IsScript(string) bool { return false }

func (mountedFiles) Output([]string) (string, bool) { return "", true }

func (mountedFiles) Starts(etcdconfig.Process) {}

func (f mountedFiles) ReadFile(name string) (string, error) {
	onHost, mount := Pod{Mounts: f.mounts}.OnHost(name)
	if mount == nil || f.readFile == nil {
		return "", fmt.Errorf("it reads %s, %w", name, etcdstart.ErrUnknown)
	}
	text, err := f.readFile(onHost)
	if err != nil {
		return "", fmt.Errorf("it reads %s, %w: %w", name, etcdstart.ErrUnknown, err)
	}
	return string(text), nil
}

func (f mountedFiles) Stat(name string) (fs.FileInfo, error) {
	for _, m := range f.mounts {
		switch {
		case m.Inside != path.Clean(name):
		case strings.HasPrefix(m.Type, "File"), m.Type == "" && path.Ext(m.Inside) != "":
			return (&tar.Header{Size: 1}).FileInfo(), nil
		default:
			return (&tar.Header{Typeflag: tar.TypeDir}).FileInfo(), nil
		}
	}
	if text, err := f.ReadFile(name); err == nil {
		return (&tar.Header{Size: int64(len(text))}).FileInfo(), nil
	}
	return nil, fmt.Errorf("it runs a test of %s, %w", name, etcdstart.ErrUnknown)
}
