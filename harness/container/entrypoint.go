//go:build linux

package container

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/moby/moby/api/types/container"

	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/settings"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/dockerconfig"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/etcdconfig"
	"github.com/etcd-firedrill/firedrill/harness/internal/password"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

const (
	probeDir = "/.firedrill-probe"
	// probeTimeout ends an entrypoint that waits for other hosts, or for the etcd that it has started.
	probeTimeout = 30 * time.Second

	probeMemory    = 1 << 30
	probeProcesses = 512
	probeOutput    = 64 << 10 // bytes that are kept
)

// probeScript replaces etcd. It writes its user, its directory, its arguments and etcd's variables, separated by null bytes.
// Each call overwrites the file, because an entrypoint may start a temporary etcd first.
const probeScript = `#!/bin/sh
case $1 in --version | -version) echo "etcd Version: VERSION"; exit ;; esac
while read -r key id rest; do
    case $key in Uid:) uid=$id ;; Gid:) gid=$id ;; esac
done </proc/$$/status
umask 0
{ printf '%s\0' "$uid:$gid" "$PWD" $# "$@"; cat /proc/$$/environ; } >` + probeDir + `/call
`

// Probe implements layout.Engine. It runs the container's entrypoint with a stub etcd, to find out which settings etcd would
// get. The container gets none of the mounts, privileges or namespaces that the user's files specify.
func (i *imageReader) Probe(image *layout.ImageConfig, c dockerconfig.Container, mounted []layout.File) (launch *layout.Launch, err error) {
	e := i.runtime.engine
	argv := slices.Concat(c.Entrypoint, c.Command)
	if len(argv) == 0 {
		return nil, errors.New("neither the image nor the container has a command")
	}
	configure := func(config *container.Config) {
		config.User = c.User
		config.Env = c.Env
		config.WorkingDir = c.Dir
		config.Hostname = c.Hostname
		config.Healthcheck = &container.HealthConfig{Test: []string{"NONE"}}
	}

	err = e.withConfigured(i.ctx, image.Ref, argv, configure, func(id string) (err error) {
		files := probeFiles(image, c, mounted)
		if err := e.unpack(i.ctx, id, "/", func(w io.Writer) error { return layout.WriteTar(w, files) }); err != nil {
			return err
		}
		call := etcdconfig.Process{Args: argv, Env: c.Env, Dir: c.Dir}
		user := c.User
		if path.Base(argv[0]) != "etcd" { // skip the stub if the arguments are known, since the image may have no shell
			if call, user, err = e.awaitEtcdCall(i.ctx, id, c.Env); err != nil {
				return err
			}
		}

		call.ReadFile = func(name string) ([]byte, error) { return e.copyFile(i.ctx, id, name) }
		config, err := etcdconfig.Read(call)
		if err != nil {
			return err
		}
		// Entrypoints have variables of their own with etcd's prefix, such as Bitnami's ETCD_CONF_DIR.
		flags := slices.DeleteFunc(config.Flags(), func(flag string) bool { return settings.Validate(flag) != nil })
		launch = &layout.Launch{Settings: etcdconfig.Variables(flags), Dir: call.Dir, User: user}
		return nil
	}, confineProbe)
	return launch, err
}

// confineProbe leaves an entrypoint only the capabilities to prepare files and to change its user, and limits its resources.
// Its output may have secrets, so it stays out of the engine's log driver, which may be remote.
func confineProbe(h *container.HostConfig) {
	h.CapDrop = []string{"ALL"}
	h.CapAdd = []string{"CHOWN", "DAC_OVERRIDE", "FOWNER", "SETGID", "SETUID", "SYS_CHROOT"}
	h.SecurityOpt = []string{"no-new-privileges"}
	h.LogConfig = container.LogConfig{Type: "none"}
	h.Memory = probeMemory
	h.PidsLimit = new(int64(probeProcesses))
}

// probeFiles returns probeScript, the mounted files, and a writable directory for each other mount.
func probeFiles(image *layout.ImageConfig, c dockerconfig.Container, mounted []layout.File) []layout.File {
	const writable = fs.ModeDir | 0o777
	files := []layout.File{{Path: probeDir, Mode: writable}}
	for _, m := range c.Mounts {
		isFile := slices.ContainsFunc(mounted, func(f layout.File) bool { return f.Path == m.Inside })
		isOfSystem := layout.IsHostsOwn(m.Inside) || slices.Contains([]string{"/etc/localtime", "/etc/timezone"}, m.Inside)
		if !isFile && !isOfSystem {
			files = append(files, layout.File{Path: m.Inside, Mode: writable})
		}
	}
	script := strings.Replace(probeScript, "VERSION", image.EtcdVersion, 1)
	return slices.Concat(files, mounted, []layout.File{{Path: image.EtcdPath, Mode: 0o755, Content: []byte(script)}})
}

// awaitEtcdCall runs a container with probeScript, and returns the last call of etcd and its user.
func (e *engine) awaitEtcdCall(ctx context.Context, id string, env []string) (call etcdconfig.Process, user string, err error) {
	running, cancel := context.WithTimeoutCause(ctx, probeTimeout, fmt.Errorf("it was still running after %v", probeTimeout))
	defer cancel()
	var output outputTail
	code, runErr := e.runAttached(running, id, &output)

	text, _ := e.copyFile(ctx, id, probeDir+"/call") // it is missing if etcd was not called
	fields := strings.Split(string(text), "\x00")
	const header = 3
	if len(fields) > header {
		rest := fields[header:]
		if count, err := strconv.Atoi(fields[2]); err == nil && count >= 0 && count <= len(rest) {
			return etcdconfig.Process{Args: append([]string{"etcd"}, rest[:count]...), Env: rest[count:], Dir: fields[1]}, fields[0], nil
		}
	}
	ending := cmp.Or(preferCause(running, runErr), fmt.Errorf("it exited with status %d", code))
	return call, "", fmt.Errorf("%w, and its last output was %s", ending, password.Quote(output.lastLine(env)))
}

// outputTail keeps the end of a container's output.
type outputTail struct{ kept bytes.Buffer }

func (t *outputTail) Write(p []byte) (int, error) {
	t.kept.Write(p)
	t.kept.Next(max(0, t.kept.Len()-probeOutput))
	return len(p), nil
}

// lastLine returns the last line without passwords, including those among the container's variables.
func (t *outputTail) lastLine(env []string) string {
	var masker password.Masker
	masker.LearnVariables(env)
	line := words.LastLine(unprintable.ReplaceAllString(t.kept.String(), ""))
	return words.Clip(masker.Command(line), 300)
}
