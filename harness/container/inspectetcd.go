//go:build linux

package container

import (
	"archive/tar"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wholefile"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// etcdRunner runs etcd: see realhost.Images.Etcd. Unless config is nil, it adds that as --config-file.
type etcdRunner = func(ctx context.Context, config []byte, args ...string) (string, error)

// installsEtcd matches a Dockerfile that may install etcd: by a package, a release, an image or a copy.
var installsEtcd = lazyregexp.New(`(?m)^[^#\n]*(etcd-(server|v|\$|io)|/etcd[:@]|bin/etcd\b[^-.]|(COPY|ADD)( --\S+)* etcd[* ])`)

// inspectEtcd returns the runner for the etcd that chooseEtcd would choose.
func (r *Runtime) inspectEtcd(ctx context.Context, host realhost.Image, of *layout.Cluster) etcdRunner {
	if r.opt.EtcdBin != "" {
		if _, err := os.Stat(r.opt.EtcdBin + "/etcd"); err != nil && r.opt.EtcdVersion != "" {
			return unavailable(fmt.Errorf("etcd %s is not downloaded yet", r.opt.EtcdVersion))
		}
		return func(ctx context.Context, config []byte, args ...string) (string, error) {
			return runHere(ctx, r.opt.EtcdBin+"/etcd", config, args)
		}
	}
	if r.opt.EtcdVersion != "" {
		return runOurs
	}
	if ref := r.opt.etcdImage(of); ref != "" {
		return r.etcdOfImage(ctx, ref)
	}
	if m := of.Members[0]; m.Container != nil && m.Container.Image == nil && (m.Container.Provisional || of.Builds(m.Image)) {
		return unavailable(fmt.Errorf("the image %s is not available yet", m.Image))
	}
	if of.BuildDir != "" && !host.Built {
		if text, err := wholefile.Read(filepath.Join(of.BuildDir, "Dockerfile")); err != nil || installsEtcd.Match(text) {
			return unavailable(errors.New("the Dockerfile may install its own etcd, and has not been built yet"))
		}
	}
	if own := etcdOfHost(ctx, host, of); own != nil {
		return own
	}
	return runOurs
}

// runOurs runs the built-in etcd. That cannot change while this process lives, so all dry runs share its answers.
var runOurs = cacheOutput(func(ctx context.Context, config []byte, args ...string) (string, error) {
	return runHere(ctx, ownExecutable, config, args)
})

// cacheOutput returns a runner that remembers the output of each command and configuration file, whatever its exit
// status. It does not remember a command that could not start or was killed.
func cacheOutput(run etcdRunner) etcdRunner {
	var outputs sync.Map // by command line and configuration
	return func(ctx context.Context, config []byte, args ...string) (string, error) {
		key := [3]any{strings.Join(args, "\x00"), config != nil, string(config)}
		if output, ok := outputs.Load(key); ok {
			return output.(string), nil
		}

		output, err := run(ctx, config, args...)
		if err == nil {
			outputs.Store(key, output)
		}
		return output, err
	}
}

func unavailable(err error) etcdRunner {
	return func(context.Context, []byte, ...string) (string, error) { return "", err }
}

// runHere runs a program as etcd on this machine, without the user's ETCD_ variables.
func runHere(ctx context.Context, program string, config []byte, args []string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, inspectTimeout)
	defer cancel()
	command := exec.CommandContext(ctx, program)
	command.Args = append([]string{"etcd"}, args...)
	if config != nil {
		command.Args = append(command.Args, "--config-file=/dev/stdin")
		command.Stdin = bytes.NewReader(config)
	}
	command.Env = []string{ourPath, realhost.EtcdArchVariable}
	output, err := command.CombinedOutput()
	if exit := (*exec.ExitError)(nil); errors.As(err, &exit) && exit.Exited() {
		err = nil
	}
	return string(output), err
}

// commandWithConfig returns the command of an etcdRunner for a container.
func commandWithConfig(argv []string, config []byte) realhost.Command {
	if config == nil {
		return realhost.Command{Argv: argv}
	}
	const dir, name = "/.firedrill-config", "etcd.yaml"
	write := func(w io.Writer) error {
		archive := tar.NewWriter(w)
		if err := archive.WriteHeader(&tar.Header{Name: name, Mode: 0o644, Size: int64(len(config))}); err != nil {
			return err
		}
		_, err := archive.Write(config)
		return errors.Join(err, archive.Close())
	}
	return realhost.Command{Argv: append(argv, "--config-file="+path.Join(dir, name)), Dir: dir, Files: write}
}

// etcdOfImage runs the etcd of an image, which may have no shell.
func (r *Runtime) etcdOfImage(ctx context.Context, ref string) etcdRunner {
	image, ok := r.present(ctx, ref)
	if !ok {
		return unavailable(fmt.Errorf("the image %s is not pulled yet", ref))
	}
	var program string
	err := r.engine.withContainer(ctx, image.ID, []string{agentPath}, func(id string) (err error) {
		program, err = r.engine.lookPath(ctx, id, etcdDirs(image), "etcd")
		return err
	})
	if err == nil && program == "" {
		err = fmt.Errorf("etcd in the image %s: %w", ref, fs.ErrNotExist)
	}
	if err != nil {
		return unavailable(err)
	}
	return func(ctx context.Context, config []byte, args ...string) (string, error) {
		output, _, err := r.engine.runIn(ctx, image.ID, commandWithConfig(append([]string{program}, args...), config), confineProbe)
		return output, err
	}
}

// etcdOfHost runs the etcd of the host image. It returns nil if that has none.
func etcdOfHost(ctx context.Context, host realhost.Image, of *layout.Cluster) etcdRunner {
	if host.Run == nil {
		return nil
	}
	var dirs []string
	for _, m := range of.Members {
		dirs = append(dirs, path.Dir(m.Program))
	}
	shell := []string{"/bin/sh", "-c", `PATH=$0:$PATH; export ` + realhost.EtcdArchVariable + `; exec etcd "$@"`, strings.Join(dirs, ":")}
	run := func(ctx context.Context, config []byte, args ...string) (string, error) {
		const notFound = 127
		output, code, err := host.Run(ctx, commandWithConfig(slices.Concat(shell, args), config))
		if code == notFound {
			err = fs.ErrNotExist
		}
		return output, err
	}
	if _, err := run(ctx, nil, "--version"); errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return run
}
