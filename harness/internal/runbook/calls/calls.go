package calls

import (
	"cmp"
	"path"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/page"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/userdir"
)

// Start is how a drill starts a runbook.
type Start struct {
	Files     userdir.Copy
	Dir, Name string   // the directory of the runbook's copy, and its file name in that directory
	Installed string   // its path on the machines; "": the copy runs
	Workdir   string   // the working directory; "" means Dir
	Args      []string // the values of --arg
	On        string   // the value of --on
	Variables []string // the names in --env
	Values    []string // the variables that may be expanded, as NAME=VALUE

	Destinations []string // words that stand for a host; the names in the cluster's files are added to them
}

// Found is the result of reading a runbook or a backup job.
type Found struct {
	Calls  []Call
	Images []string // of the containers that it creates on hosts; they may contain shellscan.Unknown
	Files  []File   // the files that it starts, sources or includes
	// Misplaced lists the files that the runbook expects near its own directory, but that are elsewhere on the hosts.
	Misplaced []Misplaced
	Installs  map[string][]string // where the runbook copies or writes files, by their base names
	IsUnread  bool                // the runbook itself is in another language, or has a syntax error
}

// File is a file that was read.
type File struct {
	Path, Text string
	Name       string // the name shown to the user
	From       string // its path inside the cluster's directory; "": it is a file of the runbook's project
}

// Misplaced is a file or a Compose project that is not in the directory in which a runbook looks for it.
type Misplaced struct {
	Dirs []string // the directories that do contain the file
}

// Call is one call of a program.
type Call struct {
	Argv    []string // may contain shellscan.Unknown
	OnHost  bool     // it runs on a host rather than on the workstation
	Guarded bool     // it runs only if the program exists
	Ignored bool     // the runbook ignores its failure

	wrapped bool // see shellscan.Shell.Wrapped
}

// Program returns the program's name without its directory.
func (c Call) Program() string { return path.Base(c.Argv[0]) }

func isHost(on string) bool { return on != "" && on != page.Workstation }

// OfScript reads a script. interpreter is the first word of the command that starts it.
func OfScript(start Start, c *layout.Cluster, interpreter string) Found {
	return cached(start, c, interpreter, func(r *reader) { r.readScript(interpreter) })
}

func (r *reader) readScript(interpreter string) {
	file := r.open(r.start.Name)
	if file == nil {
		r.found.IsUnread = true
		return
	}
	file.Path = cmp.Or(r.start.Installed, file.Path)
	r.script = file.Path
	r.inShell(isHost(r.start.On), func() {
		if path.Base(interpreter) == "env" {
			interpreter = shellscan.Interpreter(file.Text)
		}
		r.add([]string{interpreter})
		if interpreter == "/bin/bash" { // also without a #! line
			r.shell.Run(append([]string{interpreter, file.Path}, r.start.Args...))
		} else {
			r.shell.Start(file, r.start.Args...)
		}
	})
}

// OfPage finds the calls in a Markdown runbook. It analyzes the workstation's blocks in one shell, and the hosts' blocks in
// another.
func OfPage(start Start, c *layout.Cluster, steps []page.Step) Found {
	return cached(start, c, steps, func(r *reader) { r.readPage(steps) })
}

func (r *reader) readPage(steps []page.Step) {
	for _, onHost := range []bool{false, true} {
		r.inShell(onHost, func() {
			for _, step := range steps {
				if isHost(step.Shell.On) != onHost {
					continue
				}
				r.noteDefaults(step.Text)
				r.shell.Source(&shellscan.Script{Path: path.Join(r.start.Dir, r.start.Name), Text: step.Text})
			}
		})
	}
}
