package cli

import (
	"context"
	"crypto/x509"
	"io/fs"
	"os"
	"time"

	"github.com/go-logr/logr"
	"github.com/spf13/cobra"
	"k8s.io/klog/v2"

	"github.com/etcd-firedrill/firedrill/harness/cli/internal/console"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/gamedayrun"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/salts"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/runtimes"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/terminal"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/harness/internal/gameday"
	"github.com/etcd-firedrill/firedrill/harness/rehearse"
	"github.com/etcd-firedrill/firedrill/scenarios"
)

// Main runs the command line and returns its exit code. manual has the pages of `firedrill help` in its directory "manual".
func Main(args []string, manual fs.FS) int {
	x509.SetFallbackRoots(bundledRoots())
	klog.SetLogger(logr.Discard())     // silence client-go's retry messages
	cobra.EnableCommandSorting = false // the help lists the most used commands first
	runtimes.PreferDisk()
	signals, stop := console.CatchInterrupts(context.Background(), os.Stderr)
	defer stop()
	a := &app{
		in: os.Stdin, console: console.Console{Out: os.Stdout, Err: os.Stderr, Style: terminal.Style(os.Stdout), Patience: 2 * time.Second}, manual: manual,
		scenarios: scenarios.All, disasters: scenarios.Disasters(), upgrades: scenarios.Upgrades(),
		validate: drill.Validate, run: drill.Run, rejudge: drill.Rejudge, rehearse: rehearse.Run,
		runtime: runtimes.New, engine: runtimes.CheckEngine,
		clean: runtimes.Clean, pages: servePages, signals: signals, saltFile: salts.PrivateFile(),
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
