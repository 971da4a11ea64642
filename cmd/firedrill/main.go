package main

import (
	"context"
	"crypto/x509"
	"os"

	"github.com/go-logr/logr"
	"github.com/spf13/cobra"
	"k8s.io/klog/v2"

	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/console"
	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/gamedayrun"
	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/runtimes"
	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/terminal"
	"github.com/etcd-firedrill/firedrill/fixtures/embedded"
	"github.com/etcd-firedrill/firedrill/harness/bastion"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/harness/gameday"
	"github.com/etcd-firedrill/firedrill/harness/operator"
	"github.com/etcd-firedrill/firedrill/harness/pods"
	"github.com/etcd-firedrill/firedrill/harness/process"
	"github.com/etcd-firedrill/firedrill/harness/rehearse"
	"github.com/etcd-firedrill/firedrill/scenarios"
)

func main() {
	if runOtherProgram(os.Args) {
		return
	}
	x509.SetFallbackRoots(bundledRoots())
	klog.SetLogger(logr.Discard()) // silence client-go's retry messages
	os.Exit(firedrill(os.Args[1:]))
}

// runOtherProgram runs one of the other programs in this multi-call binary, if args select one, and reports whether it did. The
// programs are etcd and its tools, the host agent, and the process that supervises a runbook. On an operator's machine, etcd's
// tools first report their invocation to the running drill (package bastion).
func runOtherProgram(args []string) bool {
	return bastion.Main(args) || embedded.Main(args) || process.Main(args) || pods.Main(args) || operator.Main(args)
}

// firedrill runs the command line and returns its exit code.
func firedrill(args []string) int {
	cobra.EnableCommandSorting = false // the help lists the most used commands first
	signals, stop := console.CatchInterrupts(context.Background(), os.Stderr)
	defer stop()
	a := &app{
		in: os.Stdin, console: console.Console{Out: os.Stdout, Err: os.Stderr, Style: terminal.Style(os.Stdout)},
		scenarios: scenarios.All, disasters: scenarios.Disasters(), upgrades: scenarios.Upgrades(),
		validate: drill.Validate, run: drill.Run, rejudge: drill.Rejudge, rehearse: rehearse.Run,
		runtime: runtimes.New, clean: runtimes.Clean, pages: servePages, signals: signals,
	}
	return a.execute(signals.Context, args)
}

// servePages serves the pages of a game day.
func servePages(ctx context.Context, address string, e gameday.Exercise) (gamedayrun.Pages, error) {
	s, err := gameday.Listen(ctx, address, e)
	if err != nil {
		return nil, err
	}
	return s, nil
}
