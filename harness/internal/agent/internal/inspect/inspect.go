//go:build linux

package inspect

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"

	"golang.org/x/sys/unix"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/certfile"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/etcdfiles"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/etcdconfig"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/staticpod"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/userdir"
)

const (
	maxFiles = 100
	maxText  = 64 << 10 // bytes
)

// Host inspects this host. The zero value is ready for use.
type Host struct {
	stuck atomic.Int32 // number of inspections still blocked after their callers gave up
}

// Inspect describes the files and units that q selects. It returns when ctx is done, even if a disk hangs. Further calls then
// fail at once, until the disk responds.
func (h *Host) Inspect(ctx context.Context, q etcdfiles.Query) (etcdfiles.State, error) {
	if h.stuck.Load() > 0 {
		return etcdfiles.State{}, errors.New("the disk is not responding")
	}
	done := make(chan etcdfiles.State, 1)
	go func() { done <- inspect(q) }()
	select {
	case state := <-done:
		return state, nil
	case <-ctx.Done():
		h.stuck.Add(1)
		go func() {
			<-done
			h.stuck.Add(-1)
		}()
		return etcdfiles.State{}, context.Cause(ctx)
	}
}

// inspection accumulates the result of one call to Inspect.
type inspection struct {
	state    etcdfiles.State
	accounts accounts
}

func inspect(q etcdfiles.Query) etcdfiles.State {
	in := inspection{accounts: readAccounts(), state: etcdfiles.State{Files: map[string]etcdfiles.File{}, Units: map[string]string{}}}
	switch {
	case q.Container != nil:
		in.addContainer(q.Unit, q.Container)
	case q.Unit != "":
		in.addUnit(q.Unit)
	default:
		in.addManifests(q.ManifestDir)
	}
	for _, unit := range q.Units {
		in.state.Units[unit] = unitState("/etc/systemd/system", unit)
		in.addConfiguration(glob("/etc/systemd/system/" + unit + ".d/*.conf")...)
		in.addConfiguration(glob("/run/systemd/system/" + unit + ".d/*.conf")...)
	}
	for path, object := range q.Paths {
		in.add(path, object, "")
	}
	return in.state
}

func (in *inspection) addUnit(unit string) {
	hostname, _ := os.Hostname()
	paths, config := layout.UnitFiles("/", unit, hostname)
	in.addConfiguration(paths...)
	if config != nil {
		in.addNamedBy(config, func(path string) string { return path })
	}
}

func (in *inspection) addContainer(unit string, c *layout.Container) {
	hostname, _ := os.Hostname()
	paths, pod, err := layout.ContainerFiles("/", hostname, unit, c)
	in.addConfiguration(paths...)
	if err == nil {
		in.addPod(*pod)
	}
}

// addManifests adds the manifests of all static Pods, and the files that etcd's Pod uses.
func (in *inspection) addManifests(dir string) {
	for _, path := range glob(dir + "/[^.]*") {
		in.addConfiguration(path)
		text, _ := readSmall(path) // Parse refuses an empty text
		pod, err := staticpod.ParseOnHost(text, in.readConfiguration)
		if err != nil {
			continue
		}
		in.state.RestartPolicy = cmp.Or(pod.RestartPolicy, "Always")
		in.state.HasLivenessProbe = pod.HasLivenessProbe
		in.addPod(pod)
	}
}

// readConfiguration adds a file with settings of etcd, and returns its content.
func (in *inspection) readConfiguration(path string) ([]byte, error) {
	in.addConfiguration(path)
	return readSmall(path)
}

// addPod adds the files of an etcd in a container.
func (in *inspection) addPod(pod staticpod.Pod) {
	config, err := pod.Config(in.readConfiguration)
	if err == nil {
		in.addNamedBy(config, func(inside string) string {
			onHost, _ := pod.OnHost(inside)
			return onHost
		})
	}
}

// addNamedBy adds the data directories, keys and certificates that etcd's settings refer to. Keys are added first, so that a
// file with both a key and a certificate is treated as a key.
func (in *inspection) addNamedBy(config *etcdconfig.Config, onHost func(string) string) {
	add := func(object harness.EffectObject, flags ...string) {
		for _, flag := range flags {
			if path := config.Path(flag); path != "" {
				in.add(onHost(path), object, flag)
			}
		}
	}
	add(harness.ObjectData, "data-dir", "wal-dir")
	add(harness.ObjectKey, "key-file", "client-key-file", "peer-key-file", "peer-client-key-file")
	add(harness.ObjectCertificate, "cert-file", "client-cert-file", "trusted-ca-file", "peer-cert-file", "peer-client-cert-file", "peer-trusted-ca-file")
}

func (in *inspection) addConfiguration(paths ...string) {
	for _, path := range paths {
		in.add(path, harness.ObjectConfiguration, "")
	}
}

// add describes a file, unless it is described already.
func (in *inspection) add(path string, object harness.EffectObject, flag string) {
	if _, known := in.state.Files[path]; known || len(in.state.Files) >= maxFiles {
		return
	}
	f := etcdfiles.File{Path: path, Object: object, Flag: flag}
	var stat unix.Stat_t
	if unix.Stat(path, &stat) == nil {
		f.Mode = fmt.Sprintf("%04o", stat.Mode&0o7777)
		f.Owner = in.accounts.owner(stat)
		in.describe(&f)
	}
	in.state.Files[path] = f
}

// describe fills in the content of a file that exists, and the access to it.
func (in *inspection) describe(f *etcdfiles.File) {
	if f.Object == harness.ObjectData {
		segments := append(glob(f.Path+"/member/wal/*.wal"), glob(f.Path+"/*.wal")...)
		if len(segments) > 0 { // etcd has data if it has a log: wal.Exist in server/etcdserver/bootstrap.go
			f.Identity = directoryIdentity(filepath.Dir(segments[0]))
		}
		f.Parts = dataParts(f.Path, segments)
		f.Readers, f.Writers = in.accounts.access(append(segments, f.Path+"/member/snap/db")...)
		return
	}
	content, _ := readSmall(f.Path) // an unreadable, large or special file counts as empty
	f.Identity = contentIdentity(content)
	switch {
	case f.Object == harness.ObjectKey:
		f.Readers, f.Writers = in.accounts.access(f.Path)
	case f.Object == harness.ObjectConfiguration && bytes.IndexByte(content, 0) < 0 && !userdir.HasPrivateKey(content):
		f.Text = string(content)
	}
}

// contentIdentity returns a hash of a file. It ignores the alternative names of the first certificate, because the drill adds those
// that it guesses. A certificate that a runbook issues differs in its serial number or its validity.
func contentIdentity(content []byte) string {
	if file, err := certfile.Parse(content); err == nil {
		c := file.Leaf
		content = fmt.Appendln(slices.Concat(file.Before, bytes.TrimSpace(file.After)),
			c.SerialNumber, c.NotBefore, c.NotAfter, c.RawIssuer, c.RawSubject, c.RawSubjectPublicKeyInfo)
	}
	return fmt.Sprintf("%.8x", sha256.Sum256(content))
}

// dataParts returns etcdfiles.File.Parts. It does not name single snapshots or log files, because etcd itself purges them.
func dataParts(dir string, segments []string) (parts []string) {
	for _, pattern := range []string{"member/snap/db", "member/snap/*.snap"} {
		if len(glob(dir+"/"+pattern)) > 0 {
			parts = append(parts, pattern)
		}
	}
	if len(segments) > 1 {
		parts = append(parts, "a part of the write-ahead log")
	}
	return parts
}

// directoryIdentity returns an ID that changes when the directory is replaced. Because inode numbers are reused, the ID
// includes the creation time if the file system records it.
func directoryIdentity(dir string) string {
	var stat unix.Statx_t
	if unix.Statx(unix.AT_FDCWD, dir, 0, unix.STATX_INO|unix.STATX_BTIME, &stat) != nil {
		return "unknown"
	}
	return fmt.Sprint(stat.Ino, stat.Btime.Sec, stat.Btime.Nsec)
}

// unitState reads the links that `systemctl enable` and `mask` make in a directory of units: see systemctl(1).
func unitState(dir, unit string) string {
	if target, _ := os.Readlink(dir + "/" + unit); target == os.DevNull {
		return etcdfiles.Masked
	}
	for _, link := range glob(dir + "/*/" + unit) {
		if by := filepath.Dir(link); strings.HasSuffix(by, ".wants") || strings.HasSuffix(by, ".requires") {
			return etcdfiles.Enabled
		}
	}
	return etcdfiles.Disabled
}

func glob(pattern string) []string {
	paths, _ := filepath.Glob(pattern) // a bad pattern matches nothing
	return paths
}

// readSmall reads a regular file of at most maxText bytes.
func readSmall(path string) ([]byte, error) {
	info, err := os.Stat(path)
	if err != nil {
		return nil, err
	}
	if !info.Mode().IsRegular() || info.Size() > maxText {
		return nil, fmt.Errorf("%s is not a regular file of at most %d bytes", path, maxText)
	}
	return os.ReadFile(path)
}
