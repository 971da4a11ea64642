package layout

import (
	"archive/tar"
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout/etcdconfig"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/etcdstart"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

func isShellScript(text string) bool { return shellscan.IsShell(shellscan.Interpreter(text)) }

// unknownOutput stands for the output of a program, because none is run.
const unknownOutput = "\x01"

// follow sets the node's process from the command line of its unit.
func (n *node) follow(args, env []string) error {
	env = append([]string{"HOSTNAME=" + n.Hostname, "HOME=/"}, env...)
	start, err := etcdstart.Follow(etcdconfig.Process{Args: args, Env: env, Dir: path.Join("/", n.Dir)}, scriptHost{n}, etcdstart.Lenient)
	n.process = start.Etcd
	n.prefixes = start.Prefixes
	n.writes = start.Writes
	return err
}

// scriptHost is a node as its scripts see it.
type scriptHost struct{ node *node }

func (h scriptHost) IsScript(program string) bool {
	f, _ := h.node.file(program)
	return isShellScript(string(f.Content)) && !ofEngine.MatchString(program)
}

func (h scriptHost) ReadFile(name string) (string, error) {
	f, err := h.node.use(name)
	return f.text(), err
}

// Stat finds the node's files and etcd's program. It takes any name in /var/lib for a directory.
func (h scriptHost) Stat(name string) (fs.FileInfo, error) {
	switch f, ok := h.node.file(name); {
	case h.node.root != "":
		if info, err := os.Stat(path.Join(h.node.root, name)); err == nil {
			return info, nil
		}
	case ok || (strings.HasSuffix(path.Dir(name), "bin") && etcdstart.IsEtcd(name)):
		return (&tar.Header{Size: int64(len(f.Content))}).FileInfo(), nil
	case path.Dir(name) == "/var/lib", h.node.hasFilesIn(name):
		return (&tar.Header{Typeflag: tar.TypeDir}).FileInfo(), nil
	}
	return nil, fs.ErrNotExist
}

func (n *node) hasFilesIn(dir string) bool {
	for name := range n.files {
		if strings.HasPrefix(name, path.Clean(dir)+"/") {
			return true
		}
	}
	return false
}

func (h scriptHost) Starts(p etcdconfig.Process) { h.node.noteCreations(p) }

// Output answers as a new host, whose Docker has no container yet.
func (h scriptHost) Output(args []string) (string, bool) {
	if call, ok := engineCall(args); ok && len(h.node.created.etcds) == 0 && slices.Contains([]string{"ps", "ls", "inspect", "start"}, call.Verb) {
		return "", call.Verb == "ps" || call.Verb == "ls"
	}
	return h.printedName(args), true
}

// printedName knows the commands that print the host's name.
func (h scriptHost) printedName(args []string) string {
	switch strings.Join(append([]string{path.Base(args[0])}, args[1:]...), " ") {
	case "hostname", "uname -n", "cat /etc/hostname":
		return h.node.Hostname
	case "hostname -s", "hostname --short":
		short, _, _ := strings.Cut(h.node.Hostname, ".")
		return short
	case "hostname -f", "hostname --fqdn", "hostname --long":
		return h.fullName()
	case "hostname -d", "hostname --domain":
		_, domain, _ := strings.Cut(h.fullName(), ".")
		return domain
	}
	return unknownOutput
}

// fullName returns the host's name with its domain. A running host has it first in its line of /etc/hosts (hostname(1)).
func (h scriptHost) fullName() string {
	h.node.needsDomain = true
	if h.node.root != "" {
		hosts, _ := h.node.file("/etc/hosts")
		for line := range strings.Lines(hosts.text()) {
			if names := strings.Fields(line); slices.Index(names, h.node.Hostname) > 0 {
				return names[1]
			}
		}
	}
	return h.node.FullName()
}

// learnDomain adds the host's full name from etcd's settings to its aliases, if a script has asked for it in vain. It
// reports whether it did.
func (n *node) learnDomain() bool {
	if !n.needsDomain || n.FullName() != n.Hostname {
		return false
	}
	inURL := lazyregexp.New(`//(` + regexp.QuoteMeta(n.Hostname) + `\.[\w.-]+):`)
	found := inURL.FindStringSubmatch(strings.Join(n.config.Flags(), " "))
	if found != nil {
		n.Aliases = append(n.Aliases, found[1])
	}
	return found != nil
}
