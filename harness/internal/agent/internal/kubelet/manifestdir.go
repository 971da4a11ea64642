//go:build linux

package kubelet

import (
	"errors"
	"fmt"
	"net"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/lifecycle"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/settings"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/etcdconfig"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/etcdstart"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/staticpod"
)

// manifestFile is one file in the directory of manifests.
type manifestFile struct {
	name string
	text []byte
	err  error // why the file cannot be read
}

// manifestFiles reads, as a kubelet does, every file whose name does not begin with a dot, in the order of their names
// (kubernetes pkg/kubelet/config/file.go).
func manifestFiles(dir string) (files []manifestFile) {
	for _, name := range manifestNames(dir) {
		text, err := readManifest(filepath.Join(dir, name))
		if text != nil || err != nil {
			files = append(files, manifestFile{name, text, err})
		}
	}
	return files
}

func manifestNames(dir string) (names []string) {
	entries, _ := os.ReadDir(dir) // a directory that cannot be read has no manifests
	for _, e := range entries {
		if !strings.HasPrefix(e.Name(), ".") {
			names = append(names, e.Name())
		}
	}
	return names
}

// stamps maps the paths of the manifest directory and its files to their stamps.
type stamps map[string]stamp

func stampsOf(dir string) stamps {
	s := stamps{dir: stampOf(dir)}
	for _, name := range manifestNames(dir) {
		file := filepath.Join(dir, name)
		s[file] = stampOf(file)
	}
	return s
}

// ofFile returns a stamp that changes only when the file is touched.
func (s stamps) ofFile(dir, name string) stamp {
	one := s[dir+"/"+name]
	one.reliable = false
	return one
}

// same reports whether the manifests are unchanged since s was taken. It does not list the directory, because in a container
// that is slower than calling stat.
func (s stamps) same() bool {
	for file, before := range s {
		if !before.reliable || stampOf(file) != before {
			return false
		}
	}
	return len(s) > 0
}

// declared is the result of reading all manifests.
type declared struct {
	pod     *staticpod.Pod // etcd's Pod, or nil if none can run
	problem string         // why none can be run, or why a real kubelet may choose another
	invalid bool           // an etcd manifest exists that a kubelet would reject
	unknown bool           // that manifest may be valid, but firedrill cannot interpret its script

	noDataVolume bool // the problem is that pod has no volume for its data directory
	volatileData bool // a reboot would lose pod's data or its write-ahead log

	file          string          // the name of pod's manifest
	others        []staticpod.Pod // the Pods without etcd
	valid, errors []string        // names of the valid manifests; names and errors of the invalid ones
}

// declaredBy parses the manifests and finds the Pod that runs etcd. If there are several, the last by file name wins, as when a
// kubelet lists the directory. That case is also reported as a problem, because a kubelet that sees one file change uses that
// file instead.
func declaredBy(files []manifestFile) (d declared) {
	var running []string
	for _, f := range files {
		p := staticpod.Pod{}
		err := f.err
		if err == nil {
			p, err = staticpod.ParseOnHost(f.text, readFile)
		}
		switch {
		case errors.Is(err, staticpod.ErrNoEtcd):
			d.others = append(d.others, p)
			d.valid = append(d.valid, f.name)
		case err == nil:
			d.valid = append(d.valid, f.name)
		default:
			d.errors = append(d.errors, fmt.Sprintf("%s: %v", f.name, err))
		}
		switch {
		case err == nil:
			d.pod = &p
			d.file = f.name
			running = append(running, f.name)
		case f.name == etcdManifest, p.Name == "etcd", strings.Contains(f.name, "etcd") && !errors.Is(err, staticpod.ErrNoEtcd):
			d.problem = fmt.Sprintf("%s: %v", f.name, err)
			d.invalid = true
			d.unknown = errors.Is(err, etcdstart.ErrUnknown)
		}
	}
	const every = "the kubelet reads every file in the manifest directory unless its name begins with a dot"
	switch {
	case len(running) > 1:
		d.problem = fmt.Sprintf("%s run etcd, and it is undefined which manifest takes effect: %s", strings.Join(running, " and "), every)
	case len(running) == 1 && !slices.Contains([]string{".yaml", ".yml", ".json"}, filepath.Ext(running[0])):
		d.problem = fmt.Sprintf("%s runs etcd: %s", running[0], every)
	}
	if d.pod != nil {
		for _, flaw := range slices.Compact(flawsOf(*d.pod)) {
			if flaw != "" {
				d.problem = lifecycle.JoinProblems(d.problem, d.file+" "+flaw)
			}
		}
		d.noDataVolume = lacksDataVolume(*d.pod)
		d.volatileData = hasVolatileData(*d.pod)
	}
	return d
}

// dirsOf returns the host paths of a Pod's data directory and write-ahead log. Both are "" if etcd's settings are invalid.
func dirsOf(p staticpod.Pod) (data, wal string) {
	if settings, err := p.Config(readFile); err == nil {
		data, _ = p.OnHost(settings.Path("data-dir"))
		wal, _ = p.OnHost(settings.WALDir())
		return lifecycle.Resolve(data), lifecycle.Resolve(wal)
	}
	return "", ""
}

// lacksDataVolume reports whether a Pod's data directory is outside all of its volumes.
func lacksDataVolume(p staticpod.Pod) bool {
	config, err := p.Config(readFile)
	if err != nil {
		return false
	}
	_, mount := p.OnHost(config.Path("data-dir"))
	return mount == nil
}

// hasVolatileData reports whether a Pod's data or write-ahead log is outside its volumes, or in a directory that a reboot empties.
func hasVolatileData(p staticpod.Pod) bool {
	config, err := p.Config(readFile)
	return err == nil && slices.ContainsFunc([]string{config.Path("data-dir"), config.WALDir()}, func(dir string) bool {
		onHost, mount := p.OnHost(dir)
		return mount == nil || realhost.IsVolatile(lifecycle.Resolve(onHost))
	})
}

// flawsOf lists all reasons why the Pod's etcd would fail or lose its data under a real kubelet. Entries may be "".
func flawsOf(p staticpod.Pod) []string {
	config, err := p.Config(readFile)
	if refused, ok := errors.AsType[*etcdconfig.Error](err); ok {
		return []string{volumeFlaw(p, "the configuration file", refused.File, false)}
	} else if err != nil {
		return nil // etcd will report it
	}
	dataFlaw := volumeFlaw(p, "the data directory", config.Path("data-dir"), true)
	walFlaw := volumeFlaw(p, "the directory of the write-ahead log,", config.WALDir(), true)
	if dataFlaw != "" && config.Get("wal-dir") == "" {
		walFlaw = "" // the log is in the data directory
	}
	flaws := append([]string{dataFlaw, walFlaw, hostPathFlaw(p)}, p.Flaws...)
	for _, flag := range config.Flags() {
		if name, _, _ := strings.Cut(flag, "="); strings.HasSuffix(name, "-file") {
			flaws = append(flaws, volumeFlaw(p, "the "+name, config.Path(name), false))
		}
	}
	for _, probe := range p.Probes {
		flaws = append(flaws, probeFlaw(probe, config))
	}
	return flaws
}

// probeFlaw says why a probe fails, "" if it does not. A kubelet has no client certificate (kubernetes pkg/probe/http).
func probeFlaw(to url.URL, config *etcdconfig.Config) string {
	const flaw = "has a probe for %s, where etcd %s, so the kubelet would kill etcd repeatedly"
	reaches := func(listening string) bool {
		at, err := url.Parse(listening)
		if err != nil || at.Scheme != to.Scheme || at.Port() != to.Port() {
			return false
		}
		sought := net.ParseIP(to.Hostname())
		bound := net.ParseIP(at.Hostname())
		named := sought == nil || bound == nil // any name but localhost counts as the host's own
		return bound.IsUnspecified() || (!named && sought.Equal(bound)) || (named && settings.Loopback(to.String()) == settings.Loopback(listening))
	}
	switch urls := slices.Concat(config.List("listen-metrics-urls"), config.List("listen-client-urls"), config.List("listen-client-http-urls")); {
	case !slices.ContainsFunc(urls, reaches):
		return fmt.Sprintf(flaw, &to, "does not listen")
	case to.Scheme == "https" && (config.Get("trusted-ca-file") != "" || config.Bool("client-cert-auth")):
		return fmt.Sprintf(flaw, &to, "requires a client certificate")
	}
	return ""
}

// volumeFlaw describes what is wrong with the volume for the container path inside, or returns "". data is true if etcd stores
// data at that path.
func volumeFlaw(p staticpod.Pod, noun, inside string, data bool) string {
	switch onHost, mount := p.OnHost(inside); {
	case mount == nil && data:
		return fmt.Sprintf("has no volume for %s %s, so etcd starts without data and loses new data when its container restarts", noun, inside)
	case mount == nil && inside != "":
		return fmt.Sprintf("has no volume for %s %s, so etcd cannot read it", noun, inside)
	case data && mount.ReadOnly:
		return fmt.Sprintf("mounts %s %s read-only, so etcd cannot start under a kubelet", noun, inside)
	case data && realhost.IsVolatile(lifecycle.Resolve(onHost)):
		return fmt.Sprintf("has %s %s in a directory that a reboot empties: %s", noun, inside, lifecycle.Resolve(onHost))
	}
	return ""
}

// hostPathFlaw describes a hostPath volume that does not match its declared type, or returns "". A kubelet does not start such a
// Pod (kubernetes pkg/volume/hostpath, checkTypeInternal).
func hostPathFlaw(p staticpod.Pod) string {
	for _, m := range p.Mounts {
		kind, created := strings.CutSuffix(m.Type, "OrCreate")
		info, err := os.Stat(m.HostPath)
		isChecked := kind == "Directory" || kind == "File"
		isMissing := err != nil && !created
		hasWrongType := err == nil && info.IsDir() != (kind == "Directory")
		if isChecked && (isMissing || hasWrongType) {
			return fmt.Sprintf("has the hostPath %s of type %s, and there is no such %s on the host", m.HostPath, m.Type, strings.ToLower(kind))
		}
	}
	return ""
}

// readFile is os.ReadFile with the limits of readManifest.
func readFile(path string) ([]byte, error) {
	text, err := readManifest(path)
	if text == nil && err == nil {
		err = os.ErrNotExist
	}
	return text, err
}

// maxManifest is the size in bytes up to which a manifest is read.
const maxManifest = 1 << 20

// readManifest returns a file's content, or nil if the file does not exist. For a directory or a named pipe it returns an error
// without blocking.
func readManifest(path string) (text []byte, err error) {
	info, err := os.Stat(path)
	switch {
	case err != nil:
	case !info.Mode().IsRegular():
		err = errors.New("it is not a file")
	case info.Size() > maxManifest:
		err = fmt.Errorf("the file has %d bytes; the limit is %d", info.Size(), maxManifest)
	default:
		text, err = os.ReadFile(path)
	}
	if errors.Is(err, os.ErrNotExist) || errors.Is(err, syscall.ENOTDIR) {
		return nil, nil
	}
	return text, err
}
