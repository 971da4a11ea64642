package calls

import (
	"bytes"
	"cmp"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/starter"
)

// searchPath is the PATH of root on Debian.
var searchPath = []string{"/usr/local/sbin", "/usr/local/bin", "/usr/sbin", "/usr/bin", "/sbin", "/bin"}

// builtins is the output of `compgen -b` in bash 5.2.
var builtins = strings.Fields(`. : [ alias bg bind break builtin caller cd command compgen complete compopt continue declare dirs
	disown echo enable eval exec exit export false fc fg getopts hash help history jobs kill let local logout mapfile popd printf
	pushd pwd read readarray readonly return set shift shopt source suspend test times trap true type typeset ulimit umask unalias
	unset wait`)

// maxScriptBytes keeps programs and backups from being read as scripts.
const maxScriptBytes = 1 << 20

// reader is a shellscan.Observer that collects the calls in a runbook or backup job.
type reader struct {
	found     Found
	cluster   *layout.Cluster
	start     Start
	script    string                 // the path of the runbook, if it is a script
	hostFiles map[string]layout.File // of all hosts, by path
	defaulted map[string]bool        // see Inherited

	shell  *shellscan.Shell
	onHost bool
}

var _ shellscan.Observer = (*reader)(nil)

func newReader(start Start, c *layout.Cluster) *reader {
	r := &reader{
		found: Found{Installs: map[string][]string{}}, cluster: c, start: start,
		hostFiles: map[string]layout.File{}, defaulted: map[string]bool{},
	}
	for _, m := range slices.Backward(c.Hosts()) {
		for _, f := range m.Files {
			r.hostFiles[f.Path] = f
		}
	}
	return r
}

// inShell calls read with a new shell.
func (r *reader) inShell(onHost bool, read func()) {
	r.shell = shellscan.New(r.start.Dir, r)
	r.onHost = onHost
	r.shell.Run([]string{"cd", r.workdir()})
	before := len(r.found.Calls)
	read()
	if r.shell.Computed() {
		r.shell.Uncalled()
	}
	// Drop calls that turned out to be shell functions: a trap may refer to a function before its definition, and a function
	// may call itself.
	programs := slices.DeleteFunc(r.found.Calls[before:], func(c Call) bool {
		return r.shell.Defines(c.Argv[0]) && !c.wrapped
	})
	r.found.Calls = r.found.Calls[:before+len(programs)]
}

func (r *reader) workdir() string { return cmp.Or(r.start.Workdir, r.start.Dir) }

// open returns a text file of the runbook's directory, or nil.
func (r *reader) open(name string) *shellscan.Script {
	at := path.Join(r.start.Dir, name)
	text, err := r.Read(at)
	if err != nil {
		return nil
	}
	return &shellscan.Script{Path: at, Text: text}
}

// Read returns a text file as the current machine has it. It reads only files that a drill copies.
func (r *reader) Read(at string) (string, error) {
	name, content := r.find(at)
	if name == "" {
		r.noteMisplaced(at)
	}
	if name == "" || bytes.IndexByte(content, 0) >= 0 {
		return "", fs.ErrNotExist
	}
	if !slices.ContainsFunc(r.found.Files, func(f File) bool { return f.Path == at }) {
		r.found.Files = append(r.found.Files, File{Path: at, Text: string(content), Name: name, From: r.machineFile(at).From})
	}
	text := starter.Outline(string(content))
	r.noteDefaults(text)
	return text, nil
}

// noteMisplaced records a missing file near the runbook, if a host has it in another directory.
func (r *reader) noteMisplaced(at string) {
	if !r.onHost || r.found.Installs[path.Base(at)] != nil {
		return
	}
	for _, near := range []string{r.workdir(), r.start.Dir, path.Dir(r.start.Dir)} {
		name, isNear := strings.CutPrefix(at, near+"/")
		if dirs := r.cluster.DirsWith(name); isNear && dirs != nil {
			r.found.Misplaced = append(r.found.Misplaced, Misplaced{Dirs: dirs})
			return
		}
	}
}

// machineFile returns the file of the cluster's directory that the current machine has at a path, or a zero one.
func (r *reader) machineFile(at string) layout.File {
	if r.onHost {
		return r.hostFiles[at]
	}
	for _, f := range r.cluster.Workstation.Files {
		if f.Path == at {
			return f
		}
	}
	return layout.File{}
}

// find returns the user's name and the content of the file at a path, or "".
func (r *reader) find(at string) (name string, content []byte) {
	if f := r.machineFile(at); f.Path != "" {
		if at == r.start.Installed {
			return r.start.Name, f.Content
		}
		return path.Join(r.cluster.Name, f.From), f.Content
	}
	name, inCopy := strings.CutPrefix(at, r.start.Dir+"/")
	installed := !inCopy && r.found.Installs[path.Base(at)] != nil
	for _, f := range r.start.Files.Files {
		if f.Size > maxScriptBytes || (f.Name != name && (!installed || path.Base(f.Name) != path.Base(at))) {
			continue
		}
		if content, err := r.start.Files.Read(f.Name); err == nil {
			return f.Name, content
		}
	}
	return "", nil
}

func (r *reader) noteDefaults(script string) {
	for _, v := range shellscan.Variables(script) {
		r.defaulted[v.Name] = r.defaulted[v.Name] || v.Optional
	}
}

// Inherited returns a variable's value in the runbook's environment. A drill passes only the variables of --env, so any other
// variable for which the runbook has a default is unset. The remaining values are Unknown unless they are in Start.Values. Even
// a value of --env may therefore be Unknown, which keeps secrets out of proposals.
func (r *reader) Inherited(name string) (value string, set bool) {
	for _, variable := range r.start.Values {
		if value, ok := strings.CutPrefix(variable, name+"="); ok {
			return value, true
		}
	}
	return shellscan.Unknown, slices.Contains(r.start.Variables, name) || !r.defaulted[name]
}

// Writes records a file that the runbook may call later.
func (r *reader) Writes(_, file string) { r.installs(file, file) }

func (r *reader) installs(file, to string) {
	name := path.Base(file)
	r.found.Installs[name] = append(r.found.Installs[name], to)
}

// Skips records whether the runbook itself cannot be read.
func (r *reader) Skips(file *shellscan.Script) {
	r.found.IsUnread = r.found.IsUnread || file.Path == r.script
}

// Runs records a call, and follows it to a host or into a script of the cluster.
func (r *reader) Runs(argv []string) (follow bool) {
	if slices.Contains(builtins, argv[0]) {
		return true
	}
	if r.shell.Doubtful() {
		return false
	}
	r.add(argv)
	args := argv[1:]
	call := shellscan.Lookup(argv)
	switch {
	case call.Program == "ssh":
		r.ssh(argv)
		return false
	case call.UsesDocker() && r.onHost:
		r.docker(argv)
	case call.Is(shellscan.Copies, shellscan.Moves):
		for _, file := range shellscan.Operands(args) {
			r.installs(file, shellscan.Last(args))
		}
	case call.Is(shellscan.ChangesMode, shellscan.Writes):
		r.Writes(argv[0], shellscan.Last(args))
	}
	for _, dir := range searchPath {
		if at := dir + "/" + argv[0]; r.onHost && r.hostFiles[at].Path != "" {
			r.shell.Run(append([]string{at}, argv[1:]...))
			return false
		}
	}
	return true
}

func (r *reader) add(argv []string) {
	r.found.Calls = append(r.found.Calls, Call{
		Argv: argv, OnHost: r.onHost, Guarded: r.shell.Guarded(path.Base(argv[0])), Ignored: r.shell.Ignored(), wrapped: r.shell.Wrapped(),
	})
}

// ssh reads the command that ssh runs on a host.
func (r *reader) ssh(argv []string) {
	ssh, _ := shellscan.Unwrap(argv)
	if rest := argv[len(ssh.Own):]; ssh.Host == shellscan.Unknown && len(rest) > 0 && r.isDestination(rest[0]) { // as in ssh $OPTIONS m1
		ssh, _ = shellscan.Unwrap(append([]string{"ssh"}, rest...))
	}
	if ssh.Host == "" {
		return
	}
	outer := r.onHost
	r.onHost = true
	r.shell.Remote(ssh.Script)
	r.onHost = outer
}

func (r *reader) isDestination(word string) bool {
	host := word[strings.LastIndex(word, "@")+1:]
	return slices.Contains(r.start.Destinations, host)
}
