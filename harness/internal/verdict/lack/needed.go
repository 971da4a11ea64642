package lack

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
)

// mayBeNeeded reports whether a recovery may have depended on a command that could not run. The effects of such a command
// cannot be observed, so it counts unless it is known to be harmless. script is the step that ran it, or "".
func mayBeNeeded(s harness.Sighting, script string) bool {
	var texts [][]shellscan.Call
	if inner, byShell := strings.CutPrefix(s.Args, "-c "); byShell && s.Program == "" && IsNamedIn(s, inner) { // as from Python's os.system
		texts = append(texts, shellscan.Calls(inner))
		s.Args = ""
	}
	if calls := shellscan.Calls(script); slices.ContainsFunc(calls, func(c shellscan.Call) bool { return isAbout(c, s) }) {
		texts = append(texts, calls)
	}
	for line := range strings.Lines(s.Source) {
		texts = append(texts, shellscan.Calls(line))
	}

	program := programOf(s, slices.Concat(texts...))
	var typed []shellscan.Call
	used := false
	for _, calls := range texts {
		found := suspects(s, program, calls)
		counted := slices.DeleteFunc(slices.Clone(found), func(at int) bool { return calls[at].Ignored })
		if len(found) > 0 && len(counted) == 0 {
			return false
		}
		for _, at := range counted {
			decidesBranch := calls[at].Is(shellscan.Verifies) && calls[at].Condition
			used = used || isOutputUsed(calls[at:]) || decidesBranch
			if runs(calls[at], program) {
				typed = append(typed, calls[at])
			}
		}
	}

	switch {
	case s.Missing.Kind == harness.LacksFile:
		return !credentials.MatchString(s.Missing.Name)
	case program == "":
		return false
	case len(typed) == 0 && (s.Missing.Kind == harness.LacksImage || s.Missing.Kind == harness.LacksContainer):
		return true
	case s.Args != "" || len(typed) == 0:
		typed = []shellscan.Call{shellscan.Lookup(append([]string{program}, strings.Fields(s.Args)...))}
	}
	return used || slices.ContainsFunc(typed, func(c shellscan.Call) bool { return c.Program != program || !isHarmless(c) })
}

// watchedClients are the programs that may have met an unreachable address whose sighting names no program, such as one that
// was read from an output.
var watchedClients = []string{"curl", "wget", "scp", "sftp", "rsync", "ssh"}

// programOf returns the program that the missing dependency prevented from working, or "" if no relevant program was affected.
func programOf(s harness.Sighting, calls []shellscan.Call) string {
	switch l := s.Missing; {
	case l.Kind == harness.LacksProgram, l.Kind == harness.LacksPrivilege, l.Kind == harness.LacksPythonModule:
		return path.Base(cmp.Or(s.Program, l.Name))
	case l.Kind == harness.LacksImage, l.Kind == harness.LacksContainer:
		return "docker"
	case l.Kind == harness.LacksPort: // only the sighting of etcdctl on the workstation has a program
		return s.Program
	case l.Kind != harness.LacksNetwork, l.Name == Repository: // a missing package is seen again when its program is called
		return ""
	case s.Program != "":
		return path.Base(s.Program)
	}
	for _, client := range watchedClients {
		if slices.ContainsFunc(calls, func(c shellscan.Call) bool { return runs(c, client) }) {
			return client
		}
	}
	return ""
}

// suspects returns the indexes of the calls that the sighting may come from. It prefers the calls of the program, then the
// calls that name the dependency, and then the calls of unknown programs, because a function or a variable looks like one.
func suspects(s harness.Sighting, program string, calls []shellscan.Call) (found []int) {
	for _, fits := range []func(shellscan.Call) bool{
		func(c shellscan.Call) bool { return runs(c, program) },
		func(c shellscan.Call) bool { return isAbout(c, s) },
		func(c shellscan.Call) bool { return c.Is(shellscan.Other) },
	} {
		for at, c := range calls {
			if fits(c) {
				found = append(found, at)
			}
		}
		if found != nil {
			break
		}
	}
	return found
}

func runs(c shellscan.Call, program string) bool {
	return program != "" && (c.Program == program || slices.Contains(c.Wrappers, program))
}

// isOutputUsed reports whether the output of the first call goes into a variable, a test, a loop or a change. The other
// calls are those that follow it in the script.
func isOutputUsed(calls []shellscan.Call) bool {
	for i, c := range calls {
		onlyShows := c.Is(shellscan.Prints, shellscan.Reads, shellscan.Verifies, shellscan.Notifies, shellscan.Sends)
		switch {
		case i > 0 && !onlyShows:
			return true
		case c.Output == shellscan.Saved:
			return c.Is(shellscan.Reads, shellscan.Sends) // as a download by curl
		case c.Output != shellscan.Piped && c.Output != shellscan.Captured:
			return false
		}
	}
	return true
}

// isHarmless reports whether a call cannot affect etcd's recovery, provided that its output and its exit status are not used.
func isHarmless(c shellscan.Call) bool {
	return c.Is(shellscan.Notifies, shellscan.Sends, shellscan.Verifies, shellscan.CallsKubernetes) ||
		c.Action.Purpose() < shellscan.Guard || c.SeemsReadOnly()
}
