package main

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/bastion"
	"github.com/etcd-firedrill/firedrill/harness/crew"
	"github.com/etcd-firedrill/firedrill/harness/hint"
)

func (a *app) copyCommand() *cobra.Command {
	var tree bool
	c := &cobra.Command{
		Use:   "cp [-r] SRC DST",
		Short: "copy files to a host or from one, or a backup",
		Long: "Copy a file or a directory to a host or from one. SRC and DST are NAME:PATH on a host, a local path, or - for the\n" +
			"standard streams. SRC may also be \"$" +
			bastion.BackupsVariable +
			"\"/NAME: a backup, or the certificates in " +
			bastion.BundleName +
			",\n" +
			"wherever they are kept. `firedrill backups` lists the names.\n\n" +
			"If DST ends in /, or is a local directory, the copy goes into it under the name of SRC. A local directory is copied\n" +
			"with its contents; for one on a host use -r or end it with /. With -r, - is a tar stream. Files of the\n" +
			"same name are replaced; others stay. Links that lead out of the copied directory are refused.\n\n" +
			"A file appears only when it is complete. On a host it has the mode of the local file. A file that comes from a host,\n" +
			"a stream or the backups can be read only by its owner.\n\n" +
			outside,
		DisableFlagsInUseLine: true,
		Args: func(c *cobra.Command, args []string) error {
			if len(args) != 2 {
				return hint.Add(fmt.Errorf("%s takes two arguments, but got %d", c.CommandPath(), len(args)), "usage: %s", c.UseLine())
			}
			return nil
		},
		ValidArgsFunction: a.completeCopy,
		RunE: func(c *cobra.Command, args []string) error {
			return a.copy(c.Context(), args[0], args[1], tree)
		},
	}
	c.Flags().BoolVarP(&tree, "recursive", "r", false, "SRC is a directory")
	return c
}

func (a *app) copy(ctx context.Context, from, to string, tree bool) error {
	socket, err := drillSocket()
	if err != nil {
		return err
	}
	defaultSignals()
	// A signal first removes what was copied in part, and then ends this process.
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	came := make(chan os.Signal, 1)
	signal.Notify(came, os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
	ended := syscall.Signal(0)
	var watching crew.Crew
	watching.Go(func() {
		select {
		case s := <-came:
			ended, _ = s.(syscall.Signal)
			cancel()
		case <-ctx.Done():
		}
	})
	code, err := bastion.Copy{
		Socket: socket, By: os.Getenv(bastion.ByVariable), Backups: os.Getenv(bastion.BackupsVariable),
		From: from, To: to, Tree: tree, Streams: harness.Streams{In: a.in, Out: a.console.Out, Err: a.console.Err},
	}.Run(ctx)
	cancel()
	watching.Wait()
	signal.Stop(came)
	if ended != 0 && syscall.Kill(os.Getpid(), ended) == nil {
		<-time.After(time.Second) // for the kernel
	}
	return a.answered(code, err)
}
