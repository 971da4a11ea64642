package workstation

import (
	"fmt"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/page"
)

// mode tells the script files/page how to run one part of a Markdown runbook's code block.
type mode string

const (
	strict  mode = "strict"  // a failure ends the shell
	lenient mode = "lenient" // the shell reports the status
	tried   mode = "try"     // the shell reports the first failure in a subshell
	defines mode = "define"
	logsIn  mode = "login" // without input, so that ssh logs out at once
)

func strictMode(part page.Part) mode {
	switch {
	case part.Login != nil:
		return logsIn
	case part.Defines:
		return defines
	}
	return strict
}

func partFile(name string, step, part int) string {
	return fmt.Sprintf("%s/blocks/%d.%d/%s", ownDir, step+1, part+1, name)
}

func (d pageDriver) files() map[string]string {
	files := map[string]string{"/usr/local/bin/watch": embedded("watch"), "/usr/local/bin/vi": embedded("vi"), "/usr/local/bin/vim": embedded("vi")}
	for _, program := range []string{"mkdir", "mktemp", "touch"} {
		files[ownDir+"/typist/"+program] = embedded("typist")
	}
	for i, step := range d.page.Parsed.Steps {
		for n, part := range step.Parts { // pad with newlines to preserve line numbers
			files[partFile(d.runbook.Name, i, n)] = strings.Repeat("\n", part.Line-1) + scriptOf(part) + "\n__firedrill_end\n"
		}
	}
	return files
}

// scriptOf returns the commands to run for a part. An ssh login is really run, so that a wrong user or option fails. A sudo or
// su login is not, because it may prompt for a password. In both cases the drill opens the shell for the following lines.
func scriptOf(part page.Part) string {
	if part.Login == nil || part.Login.Command.Host != "" {
		return part.Text
	}
	inherits := "home"
	switch l := part.Login.Command; {
	case l.KeepsVariables:
		inherits = "variables"
	case l.KeepsDirectory:
		inherits = "directory"
	}
	return fmt.Sprintln("__firedrill_open", part.Login.Number, inherits)
}

func (d pageDriver) typist(host string) string {
	for i, step := range d.page.Parsed.Steps {
		if slices.Contains(d.page.Hosts[i], host) && slices.ContainsFunc(step.Parts, func(p page.Part) bool { return p.AsSSHUser }) {
			return d.sshUser
		}
	}
	return ""
}

// beginsAtHome reports whether a machine's first shell starts in the home directory, as the prompt in the runbook shows. It
// does not if the runbook needs its project's files.
func (d pageDriver) beginsAtHome(host string) bool {
	for i, step := range d.page.Parsed.Steps {
		if step.Shell.Login == 0 && slices.Contains(d.page.Hosts[i], host) {
			return step.AtHome && d.runbook.Neighbour() == "" && d.runbook.Options.Workdir == ""
		}
	}
	return false
}
