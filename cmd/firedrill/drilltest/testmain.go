package drilltest

import (
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/etcd-firedrill/firedrill/harness/cli/internal/console"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/drillclient"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/multicall"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/usage"
)

// calledMain is false if TestMain does not call Main. Each host would then run the tests instead of its agent.
var calledMain bool

// Main runs the tests. If a drill has started this binary as etcd or as another of its programs, Main runs that instead,
// and exits. So Main must be the first statement of TestMain: anything before it also runs on the hosts, as init functions do.
//
//	func TestMain(m *testing.M) { drilltest.Main(m) }
func Main(m interface{ Run() int }) {
	if multicall.Run(os.Args) {
		os.Exit(0)
	}
	if filepath.Base(os.Args[0]) == "firedrill" {
		os.Exit(runClient(os.Args[1:]))
	}
	calledMain = true
	m.Run() // package testing exits with its result
}

// exitBroke is the command's exit code for an internal or usage error.
const exitBroke = 3

// runClient runs a runbook's call of firedrill, such as `firedrill host stop`, and returns its exit code.
func runClient(args []string) (code int) {
	client := drillclient.Client{In: os.Stdin, Console: &console.Console{Out: os.Stdout, Err: os.Stderr}, ExitCode: &code}
	root := usage.Group(&cobra.Command{Use: "firedrill", SilenceErrors: true, SilenceUsage: true}, client.Commands()...)
	root.SetFlagErrorFunc(usage.FlagError)
	root.SetArgs(args)
	if err := root.Execute(); err != nil {
		client.Console.Complain(err)
		return exitBroke
	}
	return code
}
