package process

import (
	"os"

	"github.com/etcd-firedrill/firedrill/harness/internal/agent"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/privatedir"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/sandbox"
)

// Main must be called at the start of main, right after embedded.Main, by a binary that also serves as the hosts' agent. If
// args, the full command line, selects the agent, a watchdog or the sandbox of a rehearsal's API server, Main runs it and never
// returns. Otherwise it returns false.
func Main(args []string) (ran bool) {
	cleanerMain(args)
	privatedir.Main(args)
	status, ran := agent.Main(args)
	if !ran {
		status, ran = sandbox.Main(args)
	}
	if ran {
		os.Exit(status)
	}
	return false
}
