//go:build linux

package runc

import (
	"encoding/json"
	"fmt"
	"os"
	"path"
	"slices"
	"strings"

	specs "github.com/opencontainers/runtime-spec/specs-go"
	"golang.org/x/sys/unix"

	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
)

// observeImageEtcd mounts the shim, which reports each start to the agent, over the etcd binary in a user's image. It mounts
// the original binary at the path that the shim executes.
func (b *bundle) observeImageEtcd() {
	if _, err := os.Stat(ShimSocket); err != nil || b.Root == nil {
		return
	}
	dirs := []string{"/usr/local/bin", "/usr/bin", "/bin", "/", b.Process.Cwd}
	for _, variable := range b.Process.Env {
		if list, ok := strings.CutPrefix(variable, "PATH="); ok {
			dirs = append(strings.Split(list, ":"), dirs...)
		}
	}

	for _, dir := range dirs {
		inside := path.Join("/", dir, "etcd")
		isMounted := slices.ContainsFunc(b.Mounts, func(m specs.Mount) bool { return strings.HasPrefix(inside+"/", m.Destination+"/") })
		onHost := binaryIn(b.Root.Path, inside)
		if onHost == "" || isMounted {
			continue
		}
		if !b.getsChosenEtcd() {
			b.bind(onHost, realhost.EtcdDir+"/etcd", "ro")
		}
		b.bind(realhost.ContainerShim, inside, "ro")
		return
	}
}

// getsChosenEtcd reports whether the container must run the drill's etcd instead of its own, because its image is the one named
// in realhost.ChosenEtcdPath. The name of the bundle's directory is the container ID.
func (b *bundle) getsChosenEtcd() bool {
	image, err := os.ReadFile(realhost.ChosenEtcdPath)
	if err != nil {
		return false
	}
	var container struct{ Config struct{ Image string } }
	text, _ := os.ReadFile(path.Join("/var/lib/docker/containers", path.Base(path.Dir(b.file)), "config.v2.json")) // a read error makes Unmarshal fail
	return json.Unmarshal(text, &container) == nil && container.Config.Image == string(image)
}

// binaryIn returns the host's path of a binary in a container's root directory, or "" for any other file. Symbolic links are
// resolved inside that directory, so an image cannot choose a file of the host.
func binaryIn(root, name string) string {
	dir, err := os.Open(root)
	if err != nil {
		return ""
	}
	defer dir.Close()
	fd, err := unix.Openat2(int(dir.Fd()), name, &unix.OpenHow{Flags: unix.O_RDONLY | unix.O_NONBLOCK | unix.O_CLOEXEC, Resolve: unix.RESOLVE_IN_ROOT})
	if err != nil {
		return ""
	}
	file := os.NewFile(uintptr(fd), name)
	defer file.Close()

	magic := make([]byte, 4)
	if _, err := file.ReadAt(magic, 0); err != nil || string(magic) != "\x7fELF" {
		return ""
	}
	onHost, _ := os.Readlink(fmt.Sprint("/proc/self/fd/", fd))
	return onHost
}
