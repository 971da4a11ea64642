package calls

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/location"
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
	Calls   []Call
	Images  []Image
	Targets []Target
	Files   []File // the files that it starts, sources or includes
	// Misplaced lists the files that the runbook expects near its own directory, but that are elsewhere on the hosts.
	Misplaced []Misplaced
	Installs  map[string][]string // where the runbook copies or writes files, by their base names
	Absent    []Call              // backup jobs only: calls that start or source, by path, a file that was not copied
	Unread    []string            // files and blocks in another language, or with a syntax error
}

// File is a file that was read.
type File struct {
	Path, Text string
	Name       string // the name shown to the user
	From       string // its path inside the cluster's directory; "": it is a file of the runbook's project
}

// Misplaced is a file that is not in the directory in which a runbook looks for it.
type Misplaced struct {
	Name string   // relative to the working directory; "" means the Compose project that By needs
	Dirs []string // the directories that do contain the file
	By   Call
}

// Call is one call of a program.
type Call struct {
	Argv         []string // may contain shellscan.Unknown
	OnHost       bool     // it runs on a host rather than on the workstation
	Image        string   // the image of the container that runs it, or shellscan.Unknown; "" outside a container
	Guarded      bool     // it runs only if the program exists
	Ignored      bool     // the runbook ignores its failure
	Bounded      bool     // the runbook continues even if the program never exits
	SeeksEtcdutl bool     // the runbook has asked whether etcdutl exists
	APIv2        bool     // ETCDCTL_API is 2

	spans   []shellscan.Span // its source lines, with file names as shown to the user
	wrapped bool             // see shellscan.Shell.Wrapped
}

// Program returns the program's name without its directory.
func (c Call) Program() string { return path.Base(c.Argv[0]) }

// Place returns the FILE:LINE of the call's source line that best matches these words. Later words have more weight.
func (c Call) Place(words ...string) (place string) {
	best := -1
	for _, span := range c.spans {
		for number := span.First; number <= span.Last; number++ {
			if score := c.score(span.Script.Line(number), words); score > best {
				best = score
				place = location.Format(span.Script.Path, number)
			}
		}
	}
	return place
}

// score rates a line for Place. The call's other arguments break ties.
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
	return cached(start, c, interpreter, func(r *reader) { r.readScript(interpreter) })
}

func (r *reader) readScript(interpreter string) {
	file := r.open(r.start.Name)
	if file == nil {
		r.unread(r.start.Name)
		return
	}
	file.Path = cmp.Or(r.start.Installed, file.Path)
	r.shown[file.Path] = r.start.Name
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
				r.block = &shellscan.Script{Path: path.Join(r.start.Dir, r.start.Name), Text: strings.Repeat("\n", step.Line-1) + step.Text}
				r.blockLine = step.Line
				r.shell.Source(r.block)
			}
		})
	}
}
