//go:build linux

package process

import (
	"debug/elf"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// loaderCache tells glibc's loader where the libraries outside its default directories are.
const loaderCache = "/etc/ld.so.cache"

// librariesOfTools returns the files of this machine that the etcd tools in these directories need to start. A distribution's
// packages are dynamically linked, and a host has no libraries of its own.
func librariesOfTools(dirs []string) ([]string, error) {
	var all []string
	for _, dir := range dirs {
		for _, tool := range etcdTools {
			files, err := librariesOf(filepath.Join(dir, tool))
			if err != nil {
				return nil, fmt.Errorf("cannot use etcd from %s: %w", dir, err)
			}
			all = append(all, files...)
		}
	}
	slices.Sort(all)
	return slices.Compact(all), nil
}

// librariesOf asks a program's loader, as ldd does. It returns nothing for a static program.
func librariesOf(program string) ([]string, error) {
	loader, err := loaderOf(program)
	if err != nil || loader == "" {
		return nil, err
	}
	absolute, err := filepath.Abs(program)
	if err != nil {
		return nil, err
	}
	list := exec.Command(loader, "--list", absolute)
	list.Env = []string{} // a host does not have LD_LIBRARY_PATH or LD_PRELOAD either
	output, err := list.CombinedOutput()
	if err != nil {
		return nil, hint.Add(fmt.Errorf("%s is dynamically linked, and this machine cannot load it: %w\n%s", program, err, output),
			"install its libraries, use a release binary, or build it with CGO_ENABLED=0")
	}

	files := []string{loader}
	for line := range strings.Lines(string(output)) { // as in "libc.so.6 => /lib/libc.so.6 (0x7f00)"
		if _, found, ok := strings.Cut(line, " => /"); ok {
			path, _, _ := strings.Cut(found, " (0x")
			files = append(files, filepath.Clean("/"+path))
		}
	}
	if _, err := os.Stat(loaderCache); err == nil {
		files = append(files, loaderCache)
	}
	return files, nil
}

// loaderOf returns the dynamic loader of a program, or "".
func loaderOf(path string) (string, error) {
	program, err := elf.Open(path)
	if err != nil {
		return "", fmt.Errorf("%s is not a Linux executable: %w", path, err)
	}
	defer program.Close()
	for _, segment := range program.Progs {
		if segment.Type == elf.PT_INTERP {
			loader, err := io.ReadAll(segment.Open())
			if err != nil {
				return "", fmt.Errorf("read %s: %w", path, err)
			}
			return filepath.Join("/", strings.TrimRight(string(loader), "\x00")), nil
		}
	}
	return "", nil
}

// installLibraries copies files of this machine to the same paths on a new host.
func installLibraries(root string, files []string) error {
	for _, file := range files {
		path := filepath.Join(root, file)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			return err
		}
		if err := copyProgram(file, path); err != nil {
			return fmt.Errorf("cannot install etcd's libraries: %w", err)
		}
	}
	return nil
}
