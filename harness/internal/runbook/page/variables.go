package page

import (
	"fmt"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// ofLogin matches the parameters of a shell, and the variables that bash, sshd or sudo sets.
var ofLogin = lazyregexp.New(`^(\W|\d+|_|BASH\w*|COLUMNS|EPOCH\w+|E?UID|FUNCNAME|HOME|HOSTNAME|IFS|LANG|LINENO|LOGNAME|(OLD)?PWD|OPTARG|OPTIND|` +
	`OSTYPE|PATH|PIPESTATUS|PPID|PS1|RANDOM|SECONDS|SHELL|SUDO_USER|TERM|USER)$`)

// proposeVariables proposes a flag for each variable that the runbook reads but never sets. It checks the workstation and the
// hosts separately, because they do not share variables.
func (n needs) proposeVariables(outside []block) {
	backups := map[string]bool{}
	for _, file := range n.restoredFiles() {
		backups[strings.Trim(file.Text, "${}")] = true
	}
	preparing := preparingBlocks(outside)
	for _, v := range slices.Concat(n.unsetVariables(false), n.unsetVariables(true)) {
		if line, found := preparing[v.Text]; found {
			section := Flag{Name: "section", Value: fmt.Sprintf("%d-%[1]d", line)}
			n.page.proposeFlag(v.Line, "only a block outside the section sets", v.Text, "add another --section to run that block first", section)
			continue
		}
		env := Flag{Name: "env", Key: v.Text, Value: FillIn}
		if backups[v.Text] {
			env.Value = n.options.Backup
		}
		n.page.proposeFlag(v.Line, "nothing sets the variable", v.Text, "set it with --env NAME=VALUE", env)
	}
}

// unsetVariables returns each use of a variable that is never set, in the steps of the hosts or of the workstation.
func (n needs) unsetVariables(onHosts bool) (unset []Excerpt) {
	set := map[string]bool{}
	for _, name := range n.options.Variables {
		set[name] = true
	}
	setsAny := false // a command so far may have set any variable
	for _, step := range n.page.Steps {
		if (step.Shell.On != Workstation) != onHosts {
			continue
		}
		names, anyAt := shellscan.Assigned(step.Text)
		for _, name := range names {
			set[name] = true
		}
		for _, v := range shellscan.Variables(step.Text) {
			if v.Optional {
				set[v.Name] = true
			} else if !setsAny && (anyAt == 0 || v.Line <= anyAt) && !ofLogin.MatchString(v.Name) {
				unset = append(unset, Excerpt{Line: step.Line + v.Line - 1, Text: v.Name})
			}
		}
		setsAny = setsAny || anyAt != 0
	}
	return slices.DeleteFunc(unset, func(v Excerpt) bool { return set[v.Text] })
}

// preparingBlocks returns, for each variable, the line of the first block that sets it and changes nothing.
func preparingBlocks(blocks []block) map[string]int {
	lines := map[string]int{}
	for _, b := range slices.Backward(blocks) {
		if !b.isShell() || b.marks.whole.skip {
			continue
		}
		if calls := callsOf(b); shellscan.PurposeOf(calls) <= shellscan.Guard {
			for _, c := range calls {
				for _, name := range c.Sets {
					lines[name] = b.line
				}
			}
		}
	}
	return lines
}
