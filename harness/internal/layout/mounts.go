package layout

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/etcdconfig"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// MountPoint is a directory at which a node mounts a file system with etcd's data or its write-ahead log.
type MountPoint struct {
	Path   string
	Type   string // of the file system, such as ext4; "": unknown
	Source string // the file that names it, relative to the cluster directory
}

// HasLostAndFound reports whether a new file system has the directory lost+found, which mke2fs creates: see mklost+found(8).
// An unknown type counts as ext4.
func (p MountPoint) HasLostAndFound() bool {
	return slices.Contains([]string{"", "auto", "ext2", "ext3", "ext4"}, p.Type)
}

// Contains reports whether a path is the mount point or is below it.
func (p MountPoint) Contains(name string) bool { return strings.HasPrefix(name+"/", p.Path+"/") }

// LogDir returns the directory of etcd's write-ahead log.
func (m Member) LogDir() string { return etcdconfig.Of(m.Flags).WALDir() }

// KeepsDataIn reports whether etcd's database or its write-ahead log is below a mount point.
func (m Member) KeepsDataIn(p MountPoint) bool {
	return p.Contains(m.DataDir+"/member/snap") || p.Contains(m.LogDir())
}

// MountPaths returns the paths of the MountPoints.
func (m Member) MountPaths() (dirs []string) {
	for _, p := range m.MountPoints {
		dirs = append(dirs, p.Path)
	}
	return dirs
}

// LogIsMountPoint reports whether the directory of the write-ahead log is a mount point. etcd can use a log there. It cannot
// create one, because it does that by replacing the directory (renameWAL in server/storage/wal/wal.go).
func (m Member) LogIsMountPoint() bool { return slices.Contains(m.MountPaths(), m.LogDir()) }

// OwnDisks returns the MountPaths without those of the operating system and of Docker. A machine need not have these to run etcd,
// and a disk that can fail cannot carry them.
func (m Member) OwnDisks() []string {
	return slices.DeleteFunc(m.MountPaths(), func(dir string) bool { return dir == "/usr" || dir == "/var" || dir == path.Dir(DockerVolumes) })
}

// FaultableDisk returns the directory that disk faults apply to, or "" if there can be none. Unless the data has its own disk, it
// is a parent of the data directory, because runbooks rename the data directory.
func (m Member) FaultableDisk() string {
	for _, dir := range slices.Backward(m.OwnDisks()) {
		if (MountPoint{Path: dir}).Contains(m.DataDir) {
			return dir
		}
	}
	if strings.HasPrefix(m.DataDir, harness.DiskMount+"/") {
		return harness.DiskMount
	}
	return strings.TrimSuffix(path.Dir(m.DataDir), "/")
}

// ResetDisksScript returns the commands that give OwnDisks the owner and the mode of a new file system.
func (m Member) ResetDisksScript() string {
	var script strings.Builder
	script.WriteString("true")
	for _, dir := range m.OwnDisks() {
		fmt.Fprintf(&script, " && chown 0:0 %[1]s && chmod 755 %[1]s", words.Quote(dir))
	}
	return script.String()
}

// IsMountPath reports whether a host can have a mount point at a path.
func IsMountPath(dir string) bool {
	return path.IsAbs(dir) && dir != "/" && dir == path.Clean(dir) && !hostsOwn.MatchString(dir+"/")
}

var fileSystemType = lazyregexp.New(`^[\w.+-]*$`)

// IsFileSystemType reports whether a word can be the type of a file system.
func IsFileSystemType(word string) bool { return fileSystemType.MatchString(word) }

// findMountPoints sets MountPoints. If several sources name a directory, the first gives its type.
func (n *node) findMountPoints(given settings) {
	declared := n.declaredMounts(given)
	for _, p := range slices.Concat(declared, n.unitMounts(), n.fstabMounts(), n.requiredMounts()) {
		switch {
		case !IsMountPath(p.Path), !n.KeepsDataIn(p), slices.Contains(n.MountPaths(), p.Path):
		case strings.HasPrefix(p.Path, DockerVolumes+"/"):
			n.noteMount(p, "a drill does not reproduce the mount point %s, because it is inside a Docker volume")
		default:
			n.MountPoints = append(n.MountPoints, p)
		}
	}
	slices.SortFunc(n.MountPoints, func(a, b MountPoint) int { return strings.Compare(a.Path, b.Path) })

	for _, p := range declared {
		if !n.KeepsDataIn(p) {
			n.noteMount(p, "the mount point %s has no effect, because it holds neither etcd's data nor its write-ahead log")
		}
	}
	for _, p := range n.MountPoints {
		if p.Type == "tmpfs" {
			n.noteMount(p, "%s is a tmpfs, but in a drill it keeps its files after a reboot")
		}
		if p.Path == n.LogDir() {
			n.noteMount(p, "etcd cannot create a write-ahead log in the mount point %s, so a member cannot start without data")
		}
	}
}

// noteMount adds a note, whose format takes the path.
func (n *node) noteMount(p MountPoint, format string) {
	n.notes = append(n.notes, path.Join(n.cluster.Name, p.Source)+": "+fmt.Sprintf(format, p.Path))
}

// declaredMounts returns the mount points in cluster.yaml.
func (n *node) declaredMounts(given settings) (mounts []MountPoint) {
	for _, dir := range slices.Sorted(maps.Keys(n.System.Mounts)) {
		mounts = append(mounts, MountPoint{Path: path.Clean(dir), Type: n.System.Mounts[dir], Source: given.file.From})
	}
	return mounts
}

// unitMounts returns the mount points of the node's mount units. A unit is named after its mount point (systemd.mount(5)).
func (n *node) unitMounts() (mounts []MountPoint) {
	for _, pattern := range inUnitDirs("*.mount") {
		for _, f := range n.glob(pattern) {
			values := map[string]string{}
			for _, a := range n.cluster.assignments(f) {
				values[a.key] = a.value
			}
			kind := mountType(values["[Mount]Type"], strings.Split(values["[Mount]Options"], ","))
			mounts = append(mounts, MountPoint{Path: pathOfMountUnit(path.Base(f.Path)), Type: kind, Source: f.From})
		}
	}
	return mounts
}

// fstabMounts returns the mount points in /etc/fstab (fstab(5)), unless nothing mounts them before etcd starts.
func (n *node) fstabMounts() (mounts []MountPoint) {
	f, _ := n.file("/etc/fstab") // a missing file has no lines
	for line := range strings.Lines(f.text()) {
		fields := strings.Fields(line)
		if len(fields) < 2 || strings.HasPrefix(fields[0], "#") {
			continue
		}
		fields = append(fields, "", "") // systemd accepts a line without the type and the options
		options := strings.Split(fields[3], ",")
		p := MountPoint{Path: path.Clean(unescape(fields[1])), Type: mountType(fields[2], options), Source: f.From}
		if !slices.Contains(options, "noauto") || slices.Contains(options, "x-systemd.automount") || n.pullsIn(p) {
			mounts = append(mounts, p)
		}
	}
	return mounts
}

// mountType returns "bind" for a bind mount, which need not show the root of its file system, or else the given type.
func mountType(given string, options []string) string {
	if slices.Contains(options, "bind") || slices.Contains(options, "rbind") {
		return "bind"
	}
	return given
}

// pullsIn reports whether the start of etcd's unit mounts a file system.
func (n *node) pullsIn(p MountPoint) bool {
	isSame := func(other MountPoint) bool { return other.Path == p.Path }
	return slices.ContainsFunc(n.pathsOf("[Unit]RequiresMountsFor"), p.Contains) || slices.ContainsFunc(n.requiredMounts(), isSame)
}

// requiredMounts returns the mount points without which etcd's unit does not start. RequiresMountsFor= names none, because it
// accepts any path (systemd.unit(5)).
func (n *node) requiredMounts() (mounts []MountPoint) {
	add := func(dir string, a assignment) {
		name, _, _ := strings.Cut(a.onHost, ":")
		mounts = append(mounts, MountPoint{Path: path.Clean(dir), Source: cmp.Or(n.files[name].From, name)})
	}
	s := n.service
	for _, a := range slices.Concat(s["[Unit]Requires"], s["[Unit]BindsTo"], s["[Unit]Requisite"]) {
		for unit := range strings.FieldsSeq(a.value) {
			if strings.HasSuffix(unit, ".mount") {
				add(pathOfMountUnit(unit), a)
			}
		}
	}
	for _, a := range slices.Concat(s["[Unit]ConditionPathIsMountPoint"], s["[Unit]AssertPathIsMountPoint"]) {
		dir, _ := n.expandSpecifiers(a.value) // with an unknown specifier, or after "!" or "|", it is not a directory of etcd
		add(dir, a)
	}
	return mounts
}

// pathOfMountUnit returns the mount point of a unit such as var-lib-etcd.mount (systemd.unit(5), "String Escaping for
// Inclusion in Unit Names").
func pathOfMountUnit(unit string) string {
	return path.Join("/", unescape(strings.ReplaceAll(strings.TrimSuffix(unit, ".mount"), "-", "/")))
}

// unescape decodes the escapes of fstab and of unit names, such as \040 and \x2d.
func unescape(text string) string {
	if plain, err := strconv.Unquote(`"` + text + `"`); err == nil {
		return plain
	}
	return text
}

// mountUnitFile matches a mount unit and its drop-ins. It captures the unit's name.
var mountUnitFile = lazyregexp.New(`/systemd/system/([^/]+\.mount)(?:\.d/|$)`)

// isUnitOfMountPoint reports whether a file belongs to the unit of one of the MountPoints. Without the file, systemd makes a unit
// from the mount that it finds, and does not wait for a device that the host lacks (systemd.mount(5)).
func (n *node) isUnitOfMountPoint(f File) bool {
	unit := mountUnitFile.FindStringSubmatch(f.Path)
	return unit != nil && slices.Contains(n.MountPaths(), pathOfMountUnit(unit[1]))
}

// noteRequiredMounts adds the mount units of a line with RequiresMountsFor= to Prerequisites, and notes a path that has no
// known mount point.
func (n *node) noteRequiredMounts(a assignment) {
	value, _ := n.expandSpecifiers(a.value) // a path with an unknown specifier matches no mount point
	for dir := range strings.FieldsSeq(value) {
		dir = path.Clean(strings.Trim(dir, `"'`))
		for _, p := range n.unitMounts() {
			if p.Contains(dir) && !slices.Contains(n.MountPaths(), p.Path) {
				n.Prerequisites = append(n.Prerequisites, path.Base(p.Source))
			}
		}
		isMounted := slices.ContainsFunc(n.MountPoints, func(p MountPoint) bool { return p.Contains(dir) })
		if !isMounted && n.KeepsDataIn(MountPoint{Path: dir}) {
			n.notes = append(n.notes, fmt.Sprintf("%s: this line does not say that %s is a mount point; if it is one, copy /etc/fstab, or set system.mounts in %s",
				a.place, dir, settingsFile))
		}
	}
}
