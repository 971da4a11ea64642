package workstation

import (
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/runbook"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
)

// sleepOfStep returns the fixed sleep in a task, or in a command that another shell reads; "" if it has none.
func sleepOfStep(command string) string {
	if _, module, isTask := strings.CutLast(command, ": "); isTask && shellscan.OfModule(module).Is(shellscan.Sleeps) {
		return "pause"
	}
	for _, c := range shellscan.Calls(command) {
		if sleep := fixedSleep(c); sleep != "" {
			return sleep
		}
	}
	return ""
}

// fixedSleep returns a sleep as it is typed, unless its loop waits for a condition. The last argument of an unknown program
// counts too, because a function often passes it to ssh.
func fixedSleep(c shellscan.Call) string {
	calls := []shellscan.Call{c}
	if c.Is(shellscan.Other) {
		calls = shellscan.Calls(shellscan.Last(c.Args))
	}
	for _, one := range calls {
		if at := strings.Index(one.Text, "sleep "); at >= 0 && one.Is(shellscan.Sleeps) && !one.Polls && !c.Polls {
			return one.Text[at:]
		}
	}
	return ""
}

// sleepsInFile returns the fixed sleeps in one of the runbook's scripts, by line.
func sleepsInFile(rb *runbook.Runbook, file string) map[int]string {
	source, _ := rb.Read(file) // an unreadable file has no sleeps
	return sleepsIn(string(source), 1)
}

// sleepsIn returns the fixed sleeps of a script by line.
func sleepsIn(script string, firstLine int) map[int]string {
	found := map[int]string{}
	for _, c := range shellscan.Calls(script) {
		sleep := fixedSleep(c)
		for line := c.FirstLine; sleep != "" && line <= c.LastLine && found[firstLine+line-1] == ""; line++ {
			found[firstLine+line-1] = sleep
		}
	}
	return found
}
