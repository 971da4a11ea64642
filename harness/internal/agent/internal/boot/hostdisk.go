//go:build linux

package boot

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"

	"golang.org/x/sys/unix"

	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
)

// A host with a user namespace stores its files at these paths in the container's volume.
const (
	// hostVar is the host's /var. It is not an overlay, because it holds etcd's data and containerd's own overlays.
	hostVar = "/var/host"
	// layerDir holds the host's changes to the template, the root file system that all hosts share. Only the container's root
	// user can access it.
	layerDir = "/var/layer"
	upperDir = layerDir + "/upper"
	workDir  = layerDir + "/work"
	// copiedFile exists if upperDir is a whole copy of the template.
	copiedFile = layerDir + "/copied"
)

const (
	templateRoot = realhost.TemplateDir + "/root"
	templateVar  = realhost.TemplateDir + "/var"
)

// hostDisk is the disk of the container's host. It outlasts a restart of the container.
type hostDisk struct {
	root *os.File // the open realhost.HostRoot, or nil if it is not mounted
}

// mount mounts the disk at realhost.HostRoot, unless it is mounted. If there is no disk, it creates one from the template.
func (d *hostDisk) mount() (isNew bool, err error) {
	if d.root != nil {
		return false, nil
	}
	_, err = os.Stat(layerDir)
	isNew = errors.Is(err, fs.ErrNotExist)
	if isNew {
		err = createDisk()
	}
	if err != nil {
		return false, fmt.Errorf("create the host's disk: %w", err)
	}
	if err := mountRoot(isNew); err != nil {
		return false, fmt.Errorf("mount the host's disk: %w", err)
	}
	d.root, err = os.Open(realhost.HostRoot)
	return isNew, err
}

func createDisk() error {
	if err := os.MkdirAll(workDir, 0o700); err != nil {
		return err
	}
	if err := makeHostDirs(upperDir, realhost.HostRoot); err != nil {
		return err
	}
	return copyTree(templateVar, hostVar)
}

// makeHostDirs creates directories owned by the host's root user.
func makeHostDirs(dirs ...string) error {
	for _, dir := range dirs {
		if err := os.MkdirAll(dir, 0o755); err != nil {
			return err
		}
		if err := os.Chown(dir, realhost.FirstID, realhost.FirstID); err != nil {
			return err
		}
	}
	return nil
}

// mountRoot mounts an overlay on the template. If the engine's volumes do not support overlayfs, it copies the template
// instead.
func mountRoot(isNew bool) error {
	const layers = "lowerdir=" + templateRoot + ",upperdir=" + upperDir + ",workdir=" + workDir
	if _, err := os.Stat(copiedFile); err != nil {
		if err := unix.Mount("overlay", realhost.HostRoot, "overlay", 0, layers); err == nil || !isNew {
			return err
		}
		if err := copyTree(templateRoot, upperDir); err != nil {
			return err
		}
		if err := os.WriteFile(copiedFile, nil, 0o600); err != nil {
			return err
		}
	}
	return unix.Mount(upperDir, realhost.HostRoot, "", unix.MS_BIND, "")
}

// copyTree copies a directory with its owners and modes. Running the container's cp is safe, because the host cannot modify it.
func copyTree(from, to string) error {
	if out, err := exec.Command("/bin/cp", "--archive", "--no-target-directory", from, to).CombinedOutput(); err != nil {
		return fmt.Errorf("copy %s: %w: %s", from, err, bytes.TrimSpace(out))
	}
	return nil
}

// erase removes the disk of a host that is off.
func (d *hostDisk) erase() error {
	if root := d.root; root != nil {
		if err := unix.Unmount(realhost.HostRoot, unix.MNT_DETACH); err != nil {
			return fmt.Errorf("unmount the host's disk: %w", err)
		}
		d.root = nil
		// Closing the last reference to an overlay blocks until the kernel has flushed the whole underlying file system.
		go func() { _ = root.Close() }()
	}
	return errors.Join(os.RemoveAll(hostVar), os.RemoveAll(layerDir))
}
