package clusterimport

import (
	"path"
	"reflect"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

// system is layout.System as an import writes it. Settings that could not be detected are omitted.
type system struct {
	Tools    *[]string `yaml:"tools,omitempty,flow"`
	Users    []string  `yaml:"users,omitempty,flow"`
	Path     string    `yaml:"path,omitempty"`
	SudoPath string    `yaml:"sudo-path,omitempty"`
	Cron     string    `yaml:"cron,omitempty"`
	CronPath string    `yaml:"cron-path,omitempty"`
	Sh       string    `yaml:"sh,omitempty"`
	Patroni  string    `yaml:"patroni,omitempty"`

	Mounts    map[string]string `yaml:"mounts,omitempty,flow"`
	Utilities *[]string         `yaml:"utilities,omitempty,flow"`

	Missing []string    `yaml:"missing,omitempty,flow"`
	Sudo    layout.Sudo `yaml:"sudo,omitempty"`
}

// readSystem detects the settings of the node's operating system. It must run after the files are collected, because they may
// mention paths of etcd's tools.
func (n *node) readSystem() {
	s := &n.system
	s.Users = slices.DeleteFunc(strings.Fields(n.shell.ask(listUsers)), func(name string) bool { return !layout.IsUserName(name) })
	s.Path = searchPath(n.shell.ask(showPath))
	n.readSudo()
	n.findCron()
	switch sh := n.shell.ask(resolvePath, "/bin/sh"); path.Base(sh) {
	case "bash", "dash":
		s.Sh = path.Base(sh)
	case ".": // path.Base(""): /bin/sh could not be resolved
	default:
		n.note("sh is %s, but in a drill it is dash", sh)
	}
	n.findTools()
	n.findMissingPrograms()
	n.findUtilities()
}

// searchPath returns a PATH without the entries that are invalid on a drill's host.
func searchPath(list string) string {
	return strings.Join(slices.DeleteFunc(strings.Split(list, ":"), func(dir string) bool { return !layout.IsSearchDir(dir) }), ":")
}

// findCron identifies the cron implementation by its process name. With -P, both implementations pass on the PATH that systemd
// gave them: see cron(8) of Ubuntu and of cronie.
func (n *node) findCron() {
	kinds := map[string]string{"cron": layout.DebianCron, "crond": layout.Cronie}
	line, _, _ := strings.Cut(n.shell.ask(showCron), "\n")
	argv := strings.Fields(line) // the PID, then the command line
	if len(argv) < 2 {
		return
	}
	n.system.Cron = kinds[path.Base(argv[1])]
	if !slices.Contains(argv, "-P") {
		return
	}
	for variable := range strings.FieldsSeq(n.shell.ask(showServicePath)) {
		if list, ok := strings.CutPrefix(variable, "PATH="); ok {
			n.system.CronPath = searchPath(list)
		}
	}
}

// usualToolDirs are searched for etcd's programs on every node.
var usualToolDirs = []string{"/usr/local/sbin", layout.ToolDir, "/usr/sbin", "/usr/bin", "/opt/bin", "/opt/etcd", "/opt/etcd/bin"}

// findTools finds etcd's programs on each PATH, beside etcd, and where the copied files name them. It copies a script
// with the name etcdctl or etcdutl.
func (n *node) findTools() {
	if a, _ := n.shell.try(listDir, "/usr/bin"); !a.ok() {
		return // without directory listings, every tool would appear to be missing
	}
	dirs := slices.Concat(usualToolDirs, strings.Split(n.system.Path+":"+n.system.SudoPath, ":"), []string{path.Dir(n.member.Program)})
	for _, tool := range n.copied.Member.System.Tools {
		dirs = append(dirs, path.Dir(tool))
	}
	tools := []string{}
	seen := map[string]bool{"/bin": true, "/sbin": true} // a drill's hosts have these in /usr
	for len(dirs) > 0 {
		for _, dir := range dirs {
			dir = path.Clean(dir)
			if !seen[dir] && isPath(dir) {
				seen[dir] = true
				tools = append(tools, n.toolsIn(dir)...)
			}
		}
		dirs = slices.DeleteFunc(n.namedToolDirs(), func(dir string) bool { return seen[dir] })
	}
	slices.Sort(tools)
	n.system.Tools = &tools
	n.noteTools(tools)
}

// toolsIn returns the etcd binaries in a directory. Wrapper scripts are copied instead of being returned.
func (n *node) toolsIn(dir string) (tools []string) {
	for name := range strings.SplitSeq(n.shell.ask(listDir, dir), "\n") {
		name = path.Join(dir, name)
		if name == dir || !layout.IsToolPath(name) || !n.stat(name).isRegular() {
			continue
		}
		if path.Base(name) != "etcd" {
			n.survey.Add(name)
		}
		if !n.survey.Has(name) {
			tools = append(tools, name)
		}
	}
	return tools
}

func (n *node) namedToolDirs() (dirs []string) {
	for _, f := range n.survey.Files() {
		for _, name := range layout.ToolsNamedIn(f) {
			dirs = append(dirs, path.Dir(name))
		}
	}
	return dirs
}

// noteTools adds a note if etcdctl or etcdutl is not on a member's login PATH.
func (n *node) noteTools(tools []string) {
	if !n.hasEtcd() {
		return
	}
	onPath := func(tool string) bool {
		return slices.ContainsFunc(append(strings.Split(n.system.Path, ":"), layout.ToolDir, "/usr/bin"), func(dir string) bool {
			return slices.Contains(tools, path.Join(dir, tool)) || n.survey.Has(path.Join(dir, tool))
		})
	}
	for _, tool := range []string{"etcdctl", "etcdutl"} {
		if !onPath(tool) {
			n.note("%s is not on the PATH, so it will not be on the PATH in a drill; to change this, set system.tools and system.path in %s", tool,
				settingsFile)
		}
	}
}

// commonSystem returns the settings that all nodes share, and clears them in each node.
func commonSystem(nodes []*node) (all system) {
	share(nodes, &all, func(s *system) **[]string { return &s.Tools })
	share(nodes, &all, func(s *system) *[]string { return &s.Users })
	share(nodes, &all, func(s *system) *string { return &s.Path })
	share(nodes, &all, func(s *system) *string { return &s.SudoPath })
	share(nodes, &all, func(s *system) *string { return &s.Cron })
	share(nodes, &all, func(s *system) *string { return &s.CronPath })
	share(nodes, &all, func(s *system) *string { return &s.Sh })
	share(nodes, &all, func(s *system) *string { return &s.Patroni })
	share(nodes, &all, func(s *system) *map[string]string { return &s.Mounts })
	share(nodes, &all, func(s *system) **[]string { return &s.Utilities })
	share(nodes, &all, func(s *system) *[]string { return &s.Missing })
	share(nodes, &all, func(s *system) *layout.Sudo { return &s.Sudo })
	return all
}

// share moves one field from the nodes to all, if it has the same value on every node.
func share[T any](nodes []*node, all *system, fact func(*system) *T) {
	first := *fact(&nodes[0].system)
	if slices.ContainsFunc(nodes, func(n *node) bool { return !reflect.DeepEqual(*fact(&n.system), first) }) {
		return
	}
	*fact(all) = first
	for _, n := range nodes {
		var none T
		*fact(&n.system) = none
	}
}
