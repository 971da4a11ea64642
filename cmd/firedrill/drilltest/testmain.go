package drilltest

import (
	"os"
	"path/filepath"

	"github.com/etcd-firedrill/firedrill/harness/cli"
)

// calledMain is false if TestMain does not call Main. Each host would then run the tests instead of its agent.
var calledMain bool

// Main runs the tests. If a drill has started this binary as etcd or as another of its programs, Main runs that instead,
// and exits. So Main must be the first statement of TestMain: anything before it also runs on the hosts, as init functions do.
//
//	func TestMain(m *testing.M) { drilltest.Main(m) }
func Main(m interface{ Run() int }) {
	if cli.RunHostProgram(os.Args) {
		os.Exit(0)
	}
	if filepath.Base(os.Args[0]) == "firedrill" {
		os.Exit(cli.RunClient(os.Args[1:]))
	}
	calledMain = true
	m.Run() // package testing exits with its result
}
