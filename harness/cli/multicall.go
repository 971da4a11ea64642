package cli

import (
	"github.com/etcd-firedrill/firedrill/fixtures/embedded"
	"github.com/etcd-firedrill/firedrill/harness/container"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/bastion"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/operator"
	"github.com/etcd-firedrill/firedrill/harness/pods"
	"github.com/etcd-firedrill/firedrill/harness/process"
)

// RunHostProgram runs one of the other programs in this binary, if args select one, and reports whether it did. A drill copies the
// running binary to its hosts, whether it is firedrill or a user's test. The programs are etcd and its tools, the host agent, the
// watchdogs, and the process that supervises a runbook. On an operator's machine, etcd's tools first report their invocation to the
// running drill (package bastion).
func RunHostProgram(args []string) bool {
	return bastion.Main(args) || embedded.Main(args) || process.Main(args) || container.Main(args) || pods.Main(args) || operator.Main(args)
}
