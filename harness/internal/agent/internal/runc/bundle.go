//go:build linux

package runc

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path"
	"slices"
	"strings"

	specs "github.com/opencontainers/runtime-spec/specs-go"
	"golang.org/x/sys/unix"

	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/kube/apiserverconfig"
	"github.com/etcd-firedrill/firedrill/harness/internal/kube/podimage"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/staticpod"
)

// bundle is the configuration of a container.
type bundle struct {
	specs.Spec
	file string
}

func readBundle(dir string) (*bundle, error) {
	b := &bundle{file: path.Join(dir, "config.json")}
	text, err := os.ReadFile(b.file)
	if err != nil {
		return nil, err
	}
	if err := json.Unmarshal(text, &b.Spec); err != nil {
		return nil, fmt.Errorf("read %s: %w", b.file, err)
	}
	if b.Linux == nil || b.Process == nil || len(b.Process.Args) == 0 {
		return nil, fmt.Errorf("%s describes no process for Linux", b.file)
	}
	return b, nil
}

// create writes the configuration, and runs runc. The container inherits the streams.
func (b *bundle) create(args []string) error {
	text, err := json.Marshal(b.Spec)
	if err != nil {
		return err
	}
	if err := os.WriteFile(b.file, text, 0o600); err != nil {
		return err
	}
	cmd := exec.Command(program, args...)
	cmd.Stdin = os.Stdin
	cmd.Stdout = os.Stdout
	cmd.Stderr = os.Stderr
	return cmd.Run()
}

// isOfStaticPod reports whether the container belongs to a static Pod. node.sh configures containerd to pass through the
// annotation with the Pod's source (ConfigSourceAnnotationKey in the kubelet's pkg/kubelet/types).
func (b *bundle) isOfStaticPod() bool {
	return b.Annotations["io.kubernetes.cri.container-type"] == "container" && b.Annotations["kubernetes.io/config.source"] == "file"
}

// fitToNode adapts the container to a drill's node. It mounts the binaries that the image needs, and removes resource limits,
// because the node has no cgroup controllers.
func (b *bundle) fitToNode() {
	b.Linux.Resources = nil
	b.capLimits()
	b.connectShim()
	for inside, onNode := range podimage.Mounts {
		b.bind(onNode, inside, "ro")
	}
	b.observeImageEtcd()
	for i, m := range b.Mounts {
		if m.Type == "bind" {
			b.Mounts[i].Options = slices.Concat(m.Options, lockedOptions(m.Source))
		}
	}
}

// lockedOptions returns the mount options of source that a user namespace cannot clear: see mount_namespaces(7). Unless they
// are repeated, runc 1.1 tries to clear them when it makes a bind mount read-only.
func lockedOptions(source string) (options []string) {
	var mounted unix.Statfs_t
	_ = unix.Statfs(source, &mounted) // runc reports a missing source
	for flag, option := range map[int64]string{unix.ST_NODEV: "nodev", unix.ST_NOSUID: "nosuid", unix.ST_NOEXEC: "noexec"} {
		if mounted.Flags&flag != 0 {
			options = append(options, option)
		}
	}
	return options
}

func (b *bundle) bind(onNode, inside, access string) {
	b.Mounts = append(b.Mounts, specs.Mount{Type: "bind", Source: onNode, Destination: inside, Options: []string{"rbind", access}})
}

// hostPaths returns the directories of the node that the container sees.
func (b *bundle) hostPaths() (mounts []staticpod.Mount) {
	for _, m := range b.Mounts {
		if m.Type == "bind" {
			mounts = append(mounts, staticpod.Mount{Inside: path.Clean(m.Destination), OnHost: m.Source})
		}
	}
	return mounts
}

// observeAPIServer configures kube-apiserver to audit Pod deletions, and not to compact etcd, whose history the drill's checks
// need.
func (b *bundle) observeAPIServer() error {
	if b.lacksFileOf("--audit-policy-file=") {
		return nil // overriding the flag would hide that the user's policy file is missing
	}
	dir := path.Dir(realhost.AuditLog)
	policy := dir + "/audit.yaml"
	b.bind(dir, dir, "rw")
	b.Process.Args = append(b.Process.Args, "--audit-policy-file="+policy, "--audit-log-path="+realhost.AuditLog,
		"--audit-log-format=json", "--audit-log-mode=blocking", "--etcd-compaction-interval=0")
	return errors.Join(os.MkdirAll(dir, 0o755), os.WriteFile(policy, []byte(apiserverconfig.AuditPolicy), 0o644))
}

// lacksFileOf reports whether the process is given flag with a file that is not mounted in the container.
func (b *bundle) lacksFileOf(flag string) bool {
	return slices.ContainsFunc(b.Process.Args, func(arg string) bool {
		inside, given := strings.CutPrefix(arg, flag)
		file, _ := staticpod.Pod{Mounts: b.hostPaths()}.OnHost(inside)
		_, err := os.Stat(file)
		return given && err != nil
	})
}
