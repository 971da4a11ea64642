package jobtrace

import (
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/location"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/internal/verdict/traced"
)

// maxRepeated is how many commands at the end of a trace may repeat earlier ones.
const maxRepeated = 200

// withoutRepeats shortens the loops of a long trace.
func withoutRepeats(all []harness.TracedCommand) (kept []harness.TracedCommand) {
	seen := map[harness.TracedCommand]bool{}
	for i, c := range all {
		key := c
		key.Output = ""
		if !seen[key] || i >= len(all)-maxRepeated {
			kept = append(kept, c)
		}
		seen[key] = true
	}
	return kept
}

// dropLiterals removes here-documents, and the literal arguments and values of the commands that cannot be at fault. A job's files
// may have secrets, and the evaluation does not need them.
func dropLiterals(all []harness.TracedCommand) {
	suspects := suspectsIn(all)
	for i, c := range all {
		isSuspect := slices.ContainsFunc(suspects, func(s harness.TracedCommand) bool {
			return s.Text == c.Text || (c.Function && location.Parse(s.Place).IsWithin(c.Place))
		})
		call := callOf(c.Text)
		switch head, _, _ := strings.Cut(c.Text, "\n"); {
		case !isSuspect && !call.Is(shellscan.Probes) && !call.TestsFile():
			all[i].Text = outline(c.Text)
		case shellscan.OpensDocument(head):
			all[i].Text = head
		}
	}
}

// suspectsIn returns the commands that the evaluation needs in full: the one at fault, the removals, and the failed questions
// whose outline would look like an error.
func suspectsIn(script traced.Script) (suspects []harness.TracedCommand) {
	if fault, ok := script.Fault(false); ok {
		suspects = append(suspects, fault.Command)
	}
	for _, c := range script {
		asksByArguments := c.Failed && answers(c.Text) && !answers(outline(c.Text))
		if asksByArguments || traced.Removes(c.Text) {
			suspects = append(suspects, c)
		}
	}
	return suspects
}

func answers(command string) bool {
	return slices.ContainsFunc(shellscan.Calls(command), shellscan.Call.Answers)
}

// outline returns a command with only its programs, their subcommands, and the names of its variables.
func outline(command string) string {
	var programs, inputs []string
	for _, v := range shellscan.Variables(command) {
		inputs = append(inputs, "$"+v.Name)
	}
	for _, c := range shellscan.Calls(command) {
		if c.Is(shellscan.Other) { // its subcommand may be any argument
			c.Subcommand = ""
		}
		switch name := strings.TrimSpace(c.Program + " " + c.Subcommand); {
		case c.Program == ">":
		case c.Substituted:
			inputs = append(inputs, "$("+name+")")
		default:
			programs = append(programs, name)
		}
	}

	input := strings.Join(inputs, " ")
	switch call := callOf(command); {
	case call.Is(shellscan.Assigns) && len(call.Sets) > 0:
		return strings.Join(call.Sets, "= ") + `="` + input + `"`
	case call.Is(shellscan.Tests, shellscan.Assigns), call.Program == "case": // their syntax would be incomplete
		return "test " + input
	case call.Program == "for":
		return "for _ in " + input
	}
	return strings.TrimSpace(strings.Join(programs, " | ") + " " + input)
}
