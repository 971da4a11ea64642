package preview

import (
	"cmp"

	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/reports"
)

// checkTerminal finds the commands that need a person at a terminal.
func (r *review) checkTerminal() {
	terminal := reports.PlanWarning{Kind: "terminal", Problem: "a drill has no terminal for",
		Hint: cmp.Or(r.kind.TerminalHint, "use non-interactive commands, such as sed -i or an until loop")}
	endless := reports.PlanWarning{Kind: "endless", Problem: "a drill cannot press Ctrl-C to stop",
		Hint: cmp.Or(r.kind.EndlessHint, "use a command that exits by itself")}
	for _, c := range r.found.Calls {
		call := shellscan.Lookup(c.Argv)
		switch name := call.Interactive(); {
		case name != "" && name == r.kind.RunsOnce:
			once := reports.PlanWarning{Kind: "terminal", Problem: "the drill runs the command only once in", Hint: "if the next lines must wait, use an until loop"}
			r.warn(once, "`"+name+"`", c.Place(name))
		case name != "":
			r.warn(terminal, "`"+name+"`", c.Place(c.Program()))
		}
		if name := call.Endless(); name != "" && !c.Bounded {
			r.warn(endless, "`"+name+"`", c.Place(c.Program()))
		}
	}
}
