package programs

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"hash/crc32"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// program is a multi-call binary that contains all the programs listed in links. The name of the symlink selects which one
// runs.
const program = "controlplane"

var links = []string{APIServer, ControllerManager, Scheduler, "kubectl"}

// build builds the programs from the module in source, unless that was done before, and returns their directory.
func (s set) build(ctx context.Context, source string, say func(format string, args ...any)) (string, error) {
	dir, err := builtAt(source)
	if err != nil {
		return "", err
	}
	if len(s.missingFrom(dir)) == 0 {
		return dir, nil
	}
	say("building the Kubernetes %s in %s (first use only): this takes ten minutes or more on two cores", s.title, dir)
	if err := ctx.Err(); err != nil {
		return "", err
	}
	flags, err := os.ReadFile(filepath.Join(source, "ldflags")) // they hold the version
	if err != nil {
		return "", err
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return "", err
	}
	staging, err := os.MkdirTemp(dir, "build-") // because other drills may build or run the programs at the same time
	if err != nil {
		return "", err
	}
	defer func() { _ = os.RemoveAll(staging) }()
	// The Makefile has the same flags, so the two share their compiled packages.
	args := append([]string{"-trimpath", "-gcflags=all=-dwarf=false", "-ldflags", strings.TrimSpace(string(flags)), "-o", staging}, s.packages...)
	if err := compile(ctx, source, args...); err != nil {
		return "", err
	}
	if err := install(staging, dir); err != nil {
		return "", err
	}
	if missing := s.missingFrom(dir); len(missing) > 0 {
		return "", hint.Add(fmt.Errorf("%s builds no %s", source, strings.Join(missing, ", no ")), "update the checkout, or use --kubernetes-version")
	}
	return dir, nil
}

// install moves the files of staging to dir, and creates the links.
func install(staging, dir string) error {
	built, err := os.ReadDir(staging)
	if err != nil {
		return err
	}
	for _, file := range built {
		if err := os.Rename(filepath.Join(staging, file.Name()), filepath.Join(dir, file.Name())); err != nil {
			return err
		}
	}
	for _, name := range links {
		if err := os.Symlink(program, filepath.Join(dir, name)); err != nil && !errors.Is(err, os.ErrExist) {
			return err
		}
	}
	return nil
}

// builtAt returns the directory for the programs of a source. Its name changes whenever the source does.
func builtAt(source string) (string, error) {
	cache, err := os.UserCacheDir()
	if err != nil {
		return "", hint.Add(fmt.Errorf("find a directory for the Kubernetes binaries: %w", err), "set HOME or XDG_CACHE_HOME")
	}
	sum := crc32.NewIEEE()
	for _, name := range []string{"go.mod", "ldflags", "main.go", "kubelet/main.go"} {
		content, err := os.ReadFile(filepath.Join(source, name))
		if err != nil && !errors.Is(err, os.ErrNotExist) { // go build reports any required file that is missing
			return "", err
		}
		_, _ = sum.Write(content)
	}
	return filepath.Join(cache, "firedrill", fmt.Sprintf("controlplane-%08x", sum.Sum32())), nil
}

// compile runs `go build` in a module.
func compile(ctx context.Context, source string, args ...string) error {
	cmd := exec.CommandContext(ctx, "go", append([]string{"build"}, args...)...)
	cmd.Dir = source
	cmd.Env = append(os.Environ(), "CGO_ENABLED=0", "GOFLAGS=-mod=readonly", "GOWORK=off")
	out, err := cmd.CombinedOutput()
	if errors.Is(err, exec.ErrNotFound) {
		return hint.Add(fmt.Errorf("build the Kubernetes binaries: %w", err),
			"install Go, or pass a directory that contains the binaries with --kubernetes-bin")
	}
	if err != nil {
		return fmt.Errorf("build the Kubernetes binaries in %s: %w: %s", source, err, bytes.TrimSpace(out))
	}
	return nil
}
