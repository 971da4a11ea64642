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
	"github.com/etcd-firedrill/firedrill/harness/internal/system/userdir/memo"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

func isShellScript(text string) bool { return shellscan.IsShell(shellscan.Interpreter(text)) }

// unknownOutput is a placeholder for a program's output, which is unknown because scripts are analyzed without running
// programs.
const unknownOutput = "\x01"

// follow sets the node's process from the command line of its unit.
func (n *node) follow(args, env []string) error {
	env = append([]string{"HOSTNAME=" + n.Hostname, "HOME=/"}, env...)
	start, err := etcdstart.Follow(etcdconfig.Process{Args: args, Env: env, Dir: path.Join("/", n.Dir)}, scriptHost{n}, etcdstart.Lenient)
	n.process = start.Etcd
	n.prefixes = start.Prefixes
	n.writes = start.Writes
	n.HasStartScript = start.ByScript
	return err
}

// hasScriptIn reports whether a directive such as ExecStartPost= runs a shell.
func (n *node) hasScriptIn(directive string) bool {
	for _, a := range n.service[directive] {
		program := strings.TrimLeft(a.program(), "-@:+!")
		if shellscan.IsShell(program) || (scriptHost{n}).IsScript(program) {
			return true
		}
	}
	return false
}

// scriptHost presents a node's files and commands to etcdstart.Follow, which analyzes the node's scripts.
type scriptHost struct{ node *node }

func (h scriptHost) Cache() *memo.Cache {
	if h.node.cluster == nil {
		return nil
	}
	return h.node.cluster.Cache
}

func (h scriptHost) IsScript(program string) bool {
	f, _ := h.node.file(program)
	return isShellScript(string(f.Content)) && !enginePath.MatchString(program)
}

func (h scriptHost) ReadFile(name string) (string, error) {
	f, err := h.node.use(name)
	return f.text(), err
}

// Stat finds the node's files and the etcd binary. Except on a running host, it assumes that any entry of /var/lib is an
// existing directory.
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

// Output simulates a command's output on a new host, where Docker has no containers yet.
func (h scriptHost) Output(args []string) (string, bool) {
	if call, ok := engineCall(args); ok && len(h.node.created.etcds) == 0 && slices.Contains([]string{"ps", "ls", "inspect", "start"}, call.Verb) {
		return "", call.Verb == "ps" || call.Verb == "ls"
	}
	return h.printedName(args), true
}

// printedName returns the output of a command that prints the host name or domain, or unknownOutput for any other command.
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

// fullName returns the fully qualified host name. On a running host, that is the first name on its line in /etc/hosts
// (hostname(1)).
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

// learnDomain looks for the fully qualified host name in etcd's URLs, if a script needed that name and it was unknown. It adds
// the name to Aliases, and reports whether it found one.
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
