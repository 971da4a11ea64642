package calls

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/page"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/internal/userdir"
)

// Start is how a drill starts a runbook.
type Start struct {
	Files     userdir.Copy
	Dir, Name string   // of its copy
	Installed string   // its path on the machines; "": the copy runs
	Workdir   string   // in which it starts; "": Dir
	Args      []string // of --arg
	On        string   // of --on
	Variables []string // the names in --env
	Values    []string // NAME=VALUE of those that may be expanded
}

// Found is the result of reading a runbook or a backup job.
type Found struct {
	Calls  []Call
	Images []Image
	Files  []File // that it starts, sources or includes
	// Misplaced has the files that it looks for near its own directory, and that the hosts have elsewhere.
	Misplaced []Misplaced
	Installs  map[string][]string // where the runbook copies or writes files, by their base names
	Absent    []Call              // of a job: the files that it starts or sources by their paths, and that were not copied
	Unread    []string            // files and blocks in another language, or with a syntax error
}

// File is a file that was read.
type File struct {
	Path, Text string
	Name       string // the user's name of it
	From       string // its path inside the cluster's directory; "": it is a file of the runbook's project
}

// Misplaced is a file that is not in the directory in which a runbook looks for it.
type Misplaced struct {
	Name string   // relative to the working directory; "": the project of a call of Compose
	Dirs []string // that have it
	By   Call
}

// Call is one call of a program.
type Call struct {
	Argv         []string // may contain shellscan.Unknown
	OnHost       bool     // and not on the workstation
	Image        string   // of the container in which it runs, or shellscan.Unknown; "": it runs in none
	Guarded      bool     // it runs only if the program exists
	Bounded      bool     // the runbook goes on even if it never ends
	SeeksEtcdutl bool     // the runbook has asked whether etcdutl exists
	APIv2        bool     // ETCDCTL_API is 2

	spans   []shellscan.Span // with the user's names of the files
	wrapped bool             // see shellscan.Shell.Wrapped
}

// Program returns the program's name without its directory.
func (c Call) Program() string { return path.Base(c.Argv[0]) }

// Place returns the file and line of the call that has most of these words. The last word counts most.
func (c Call) Place(words ...string) (place string) {
	best := -1
	for _, span := range c.spans {
		for number := span.First; number <= span.Last; number++ {
			if score := c.score(span.Script.Line(number), words); score > best {
				best = score
				place = fmt.Sprintf("%s:%d", span.Script.Path, number)
			}
		}
	}
	return place
}

// score rates a line for Place. The call's other words decide between equal lines.
func (c Call) score(line string, words []string) (score int) {
	code, _, _ := strings.Cut(" "+line, " #")
	has := strings.FieldsFunc(code, func(r rune) bool { return strings.ContainsRune(" \t\"'`=/;|&(){}[],", r) })
	for i, word := range words {
		if slices.Contains(has, word) {
			score += len(c.Argv) << i
		}
	}
	for _, arg := range c.Argv[1:] {
		if score > 0 && slices.Contains(has, arg) {
			score++
		}
	}
	return score
}

func isHost(on string) bool { return on != "" && on != page.Workstation }

// OfScript reads a script. interpreter is the first word of the command that starts it.
func OfScript(start Start, c *layout.Cluster, interpreter string) Found {
	r := newReader(start, c)
	file := r.open(r.start.Name)
	if file == nil {
		r.unread(r.start.Name)
		return r.found
	}
	file.Path = cmp.Or(start.Installed, file.Path)
	r.shown[file.Path] = start.Name
	r.inShell(isHost(r.start.On), func() {
		if path.Base(interpreter) == "env" {
			interpreter = shellscan.Interpreter(file.Text)
		}
		r.add([]string{interpreter}, shellscan.Span{Script: file, First: 1, Last: 1})
		if interpreter == "/bin/bash" { // also without a #! line
			r.shell.Run(append([]string{interpreter, file.Path}, r.start.Args...))
		} else {
			r.shell.Start(file, r.start.Args...)
		}
	})
	return r.found
}

// OfPage reads the blocks of the workstation in one shell, and those of the hosts in another.
func OfPage(start Start, c *layout.Cluster, steps []page.Step) Found {
	r := newReader(start, c)
	for _, onHost := range []bool{false, true} {
		r.inShell(onHost, func() {
			for _, step := range steps {
				if isHost(step.Shell.On) != onHost {
					continue
				}
				r.noteDefaults(step.Text)
				r.block = &shellscan.Script{Path: path.Join(r.start.Dir, r.start.Name), Text: strings.Repeat("\n", step.Line-1) + step.Text}
				r.blockLine = step.Line
				r.shell.Source(r.block)
			}
		})
	}
	return r.found
}
