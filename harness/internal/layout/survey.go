package layout

import (
	"cmp"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout/etcdstart"
)

// Survey collects the files that a cluster directory needs from a running node. It runs the same analysis as Load, and fetches
// each file when the analysis asks for it.
type Survey struct {
	hostname string
	aliases  []string
	fetch    func(pattern string) []File
	asked    map[string]bool
	files    map[string]File
}

// NewSurvey returns the survey of a node. fetch returns the node's files that match a path or a pattern.
func NewSurvey(hostname string, aliases []string, fetch func(pattern string) []File) *Survey {
	return &Survey{hostname: hostname, aliases: aliases, fetch: fetch, asked: map[string]bool{}, files: map[string]File{}}
}

// Add collects the files that match a path or a pattern.
func (s *Survey) Add(pattern string) {
	pattern = usrMerged(pattern)
	if s.asked[pattern] || !path.IsAbs(pattern) || enginePath.MatchString(pattern) || strings.Contains(pattern, unknownOutput) {
		return
	}
	s.asked[pattern] = true
	found := s.fetch(pattern)
	if split := strings.TrimPrefix(pattern, "/usr"); len(found) == 0 && splitUsr.MatchString(split) {
		found = s.fetch(split)
	}
	for _, f := range found {
		f.Path = usrMerged(f.Path)
		if !f.isShim() {
			f.From = s.hostname + f.Path
			s.files[f.Path] = f
		}
	}
}

// Has reports whether a collected file matches a path or a pattern.
func (s *Survey) Has(pattern string) bool { return len(s.node().scratch().glob(pattern)) > 0 }

// HasUnit reports whether a unit was collected.
func (s *Survey) HasUnit(unit string) bool {
	_, err := s.node().scratch().readService(unit)
	return err == nil
}

// UserOf returns the user who runs a collected unit.
func (s *Survey) UserOf(unit string) string {
	lines, _ := s.node().scratch().readService(unit) // a missing unit has no lines
	return cmp.Or(lines.last("User").value, "root")
}

// Files returns the collected files, by name.
func (s *Survey) Files() []File {
	return slices.SortedFunc(maps.Values(s.files), func(a, b File) int { return strings.Compare(a.Path, b.Path) })
}

// Merge adds the files of another survey of the same node.
func (s *Survey) Merge(other *Survey) { maps.Copy(s.files, other.files) }

func (s *Survey) node() *node {
	return &node{Hostname: s.hostname, Aliases: s.aliases, cluster: &Cluster{}, files: s.files, fetch: s.Add}
}

// AddEtcd collects the files of etcd's unit, static Pod or docker-start, and returns as much of the member as they define. It
// ignores errors in the files, which Load reports later.
func (s *Survey) AddEtcd(unit, manifest, dockerStart string) Member {
	n := s.node()
	var start source = manifestSource(manifest)
	if unit != "" {
		start = unitSource{name: unit}
	} else if dockerStart != "" {
		start = startCommand{text: dockerStart}
	}
	if start.read(n) == nil && n.readConfig() == nil {
		_ = n.readFlags()
		_ = n.readNetwork()
		_ = n.readCertificates(settings{})
	}
	s.addScripts(n)
	for _, a := range slices.Concat(n.service["[Unit]Requires"], n.service["[Unit]BindsTo"]) {
		for other := range strings.FieldsSeq(a.value) {
			if strings.HasSuffix(other, ".service") && !debianUnit.MatchString(other) {
				s.AddUnit(other)
			}
		}
	}
	return n.Member
}

// CreatesEtcd reports whether a unit creates a container of etcd. It collects no file.
func (s *Survey) CreatesEtcd(unit string) bool {
	probe := NewSurvey(s.hostname, s.aliases, s.fetch)
	maps.Copy(probe.files, s.files)
	n := probe.node()
	if lines, err := n.readService(unit); err == nil {
		probe.Add(lines.script())
	}
	if n.callsDocker(unit) { // avoid fetching the environment files of unrelated units
		_ = n.readUnit(unit) // Load reports any error later
	}
	return len(n.created.etcds) > 0
}

// AddUnit collects a unit other than etcd's, with its drop-ins. It also collects the unit's scripts, and its environment files if it
// runs a script.
func (s *Survey) AddUnit(unit string) {
	n := s.node()
	n.Unit = unit
	n.service, _ = n.readService(unit) // a missing unit has no lines
	if nodeUnit.MatchString(inUnitDirs(unit)[0]) {
		return
	}
	if s.addScripts(n) {
		s.AddEnvironmentFiles(unit)
	}
}

// AddEnvironmentFiles collects the environment files of a unit.
func (s *Survey) AddEnvironmentFiles(unit string) {
	n := s.node()
	n.Unit = unit
	n.service, _ = n.readService(unit) // a missing unit has no lines
	for _, name := range n.pathsOf("EnvironmentFile") {
		s.Add(strings.TrimPrefix(name, "-"))
	}
}

// addScripts collects the scripts that the node's unit runs, and reports whether it has any.
func (s *Survey) addScripts(n *node) (found bool) {
	for _, key := range []string{"ExecCondition", "ExecStartPre", "ExecStart", "ExecStartPost", "ExecReload", "ExecStop", "ExecStopPost"} {
		for _, a := range n.service[key] {
			line, _ := n.expandSpecifiers(a.value) // an unknown specifier is usually in an argument
			if args, err := commandLine(line, nil); err == nil {
				script := etcdstart.FileOf(args)
				s.Add(script)
				found = found || s.Has(script)
			}
		}
	}
	return found
}

// IsHostsOwn reports whether the hosts of a drill have their own file at a path.
func IsHostsOwn(name string) bool { return hostsOwn.MatchString(name) }

// IsNodeName reports whether name is valid for a node and its directory.
func IsNodeName(name string) bool {
	return hostName.MatchString(name) && !slices.Contains([]string{shared, workstationDir, settingsFile, "localhost", "localhost.localdomain"}, name)
}
