package layout

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout/crontab"
	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

// System has the facts about a node's operating system, as cluster.yaml has them. Where one is nil or "", a host keeps
// that of the drill's Debian.
type System struct {
	Tools    []string // the paths of etcd, etcdctl and etcdutl; empty: it has none
	Users    []string
	Path     string // of a login
	SudoPath string `yaml:"sudo-path"`
	Cron     string // Cronie or DebianCron
	CronPath string `yaml:"cron-path"`
	Sh       string // bash or dash
}

// The kinds of cron.
const (
	Cronie     = "cronie"
	DebianCron = "debian"
)

// croniePath is the PATH that cronie gives to a command: see load_entry in its src/entry.c.
const croniePath = "/usr/bin:/bin:/usr/sbin:/sbin"

// ToolDir has etcd's programs on a host whose System lists none.
const ToolDir = "/usr/local/bin"

var (
	toolPath = lazyregexp.New(`(?:/[\w.+@-]+)+/etcd(?:ctl|utl)?`)
	plainDir = lazyregexp.New(`^/[\w./+@-]*$`)
)

// IsToolPath reports whether a host can have etcd, etcdctl or etcdutl at a path.
func IsToolPath(name string) bool {
	return name != "" && toolPath.FindString(name) == name && name == path.Clean(name) && !hostsOwn.MatchString(name)
}

// IsSearchDir reports whether the PATH of a host can have a directory.
func IsSearchDir(dir string) bool { return plainDir.MatchString(dir) }

// IsUserName reports whether a host can have a user.
func IsUserName(name string) bool { return userName.MatchString(name) }

func isSearchPath(list string) bool {
	return list == "" || !slices.ContainsFunc(strings.Split(list, ":"), func(dir string) bool { return !IsSearchDir(dir) })
}

// validate calls check for each key.
func (s System) validate(check func(key string, valid func(string) bool, noun string, values ...string)) {
	oneOf := func(names ...string) func(string) bool {
		return func(name string) bool { return name == "" || slices.Contains(names, name) }
	}
	const searchPath = "a list of absolute directories, such as /usr/sbin:/usr/bin"
	check("tools", IsToolPath, "the absolute path of etcd, etcdctl or etcdutl", s.Tools...)
	check("users", IsUserName, "a valid user name", s.Users...)
	check("path", isSearchPath, searchPath, s.Path)
	check("sudo-path", isSearchPath, searchPath, s.SudoPath)
	check("cron-path", isSearchPath, searchPath, s.CronPath)
	check("cron", oneOf(Cronie, DebianCron), "a supported cron implementation: use "+Cronie+" or "+DebianCron, s.Cron)
	check("sh", oneOf("bash", "dash"), "a supported shell: use bash or dash", s.Sh)
}

// or returns the facts of one node, and those of all nodes where it has none.
func (s System) or(all System) System {
	if s.Tools == nil {
		s.Tools = all.Tools
	}
	if s.Users == nil {
		s.Users = all.Users
	}
	s.Path = cmp.Or(s.Path, all.Path)
	s.SudoPath = cmp.Or(s.SudoPath, all.SudoPath)
	s.Cron = cmp.Or(s.Cron, all.Cron)
	s.CronPath = cmp.Or(s.CronPath, all.CronPath)
	s.Sh = cmp.Or(s.Sh, all.Sh)
	return s
}

// cronPath returns the PATH of a command of cron.
func (s System) cronPath() string {
	if s.Cron == Cronie {
		return cmp.Or(s.CronPath, croniePath)
	}
	return cmp.Or(s.CronPath, crontab.DefaultPath)
}

// ToolsNamedIn returns the paths of etcd's programs in a script.
func ToolsNamedIn(f File) (names []string) {
	isSeparator := func(r rune) bool { return strings.ContainsRune(" \t\n\"'`=;|&()", r) }
	for word := range strings.FieldsFuncSeq(f.text(), isSeparator) {
		if IsToolPath(word) && path.Base(word) != "etcd" { // that is mostly a directory
			names = append(names, merged(word))
		}
	}
	return names
}

// Wrappers returns the machine's own scripts with the name etcdctl or etcdutl.
func (m Member) Wrappers() []File {
	return slices.DeleteFunc(slices.Clone(m.Files), func(f File) bool {
		return !IsToolPath(f.Path) || path.Base(f.Path) == "etcd"
	})
}

// Tools returns the paths at which a machine gets etcd's programs by its facts. Without facts, they are those that its
// wrappers call. It leaves out the paths of the machine's own files.
func (m Member) Tools() (names []string) {
	for _, name := range m.System.Tools {
		names = append(names, merged(name))
	}
	if m.System.Tools == nil {
		for _, f := range m.Wrappers() {
			names = append(names, ToolsNamedIn(f)...)
		}
	}
	return slices.DeleteFunc(names, m.HasFile)
}

// HasFile reports whether the machine gets a file of the user's at a path.
func (m Member) HasFile(name string) bool {
	return slices.ContainsFunc(m.Files, func(f File) bool { return f.Path == name })
}
