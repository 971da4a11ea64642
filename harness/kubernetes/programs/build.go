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

	"github.com/etcd-firedrill/firedrill/harness/hint"
)

// program is one file with all programs. A link to it runs the program that the link is named after.
const program = "controlplane"

// build builds the programs from the module in source, unless that was done before, and returns their directory.
func build(ctx context.Context, source string, say func(format string, args ...any)) (string, error) {
	dir, err := builtAt(source)
	if err != nil {
		return "", err
	}
	if len(missingFrom(dir)) == 0 {
		return dir, nil
	}
	say("building Kubernetes' control plane into %s: this takes about ten minutes on two cores, once", dir)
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
	// Under another name until it is whole: others may build at the same time.
	file := filepath.Join(dir, fmt.Sprintf("%s.%d", program, os.Getpid()))
	defer func() { _ = os.Remove(file) }()
	if err := compile(ctx, source, "-trimpath", "-ldflags", strings.TrimSpace(string(flags)), "-o", file, "."); err != nil {
		return "", err
	}
	if err := os.Rename(file, filepath.Join(dir, program)); err != nil {
		return "", err
	}
	for _, name := range names {
		if err := os.Symlink(program, filepath.Join(dir, name)); err != nil && !errors.Is(err, os.ErrExist) {
			return "", err
		}
	}
	return dir, nil
}

// builtAt returns the directory for what is built from a source: another one whenever that changes.
func builtAt(source string) (string, error) {
	cache, err := os.UserCacheDir()
	if err != nil {
		return "", hint.Add(fmt.Errorf("find a directory for Kubernetes' control plane: %w", err), "set HOME or XDG_CACHE_HOME")
	}
	sum := crc32.NewIEEE()
	for _, name := range []string{"go.mod", "ldflags", "main.go"} {
		content, err := os.ReadFile(filepath.Join(source, name))
		if err != nil {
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
		return hint.Add(fmt.Errorf("build Kubernetes' control plane: %w", err), "install Go, or name a directory with the programs by --kubernetes-bin")
	}
	if err != nil {
		return fmt.Errorf("build Kubernetes' control plane in %s: %w: %s", source, err, bytes.TrimSpace(out))
	}
	return nil
}
