package drillclient

import (
	"context"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/console"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/usage"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/crew"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/bastion"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/realstep"
)

func (cl Client) copyCommand() *cobra.Command {
	var tree bool
	c := &cobra.Command{
		Use:   "cp [-r] SRC DST",
		Short: "copy files to or from a host, or fetch a backup",
		Long: "Copy a file or a directory to or from a host. SRC and DST are NAME:PATH on a host, a local path, or - for the\n" +
			"standard streams. SRC may also be a backup, \"$FIREDRILL_BACKUPS\"/FILE, even if the backups are in S3.\n" +
			"`firedrill backups` lists them, and " + bastion.BundleName + " contains the certificates.\n\n" +
			"If DST ends in /, or is a local directory, the copy goes into it under the name of SRC. A local directory is copied\n" +
			"recursively; for a directory on a host, use -r or a trailing /. With -r, - is a tar stream. Files of the same name are\n" +
			"replaced, and other files are kept. Links that point outside the copied directory are rejected.\n\n" +
			"A file appears only when it is complete. On a host it has the mode of the local file. A file that comes from a host,\n" +
			"a stream or the backups can be read only by its owner." + footer,
		Example: indent("# Put a backup on m1\nfiredrill host cp \"$FIREDRILL_BACKUPS\"/backup-001.db m1:/root/snapshot.db\n\n" +
			"# Save the data directory of m1 on this machine\nfiredrill host cp -r m1:/var/lib/etcd m1-data"),
		DisableFlagsInUseLine: true,
		Args:                  usage.Args(2, 2, "requires two arguments"),
		ValidArgsFunction:     completeCopy,
		RunE: func(c *cobra.Command, args []string) error {
			return cl.copy(c.Context(), args[0], args[1], tree)
		},
	}
	c.Flags().BoolVarP(&tree, "recursive", "r", false, "copy a directory with its contents")
	return c
}

func (cl Client) copy(ctx context.Context, from, to string, tree bool) error {
	socket, err := drillSocket()
	if err != nil {
		return err
	}
	resetSignals()
	// On a signal, cancel the copy so that the partial file is removed. Then raise the signal again to terminate this process.
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, console.StopSignals()...)
	received := syscall.Signal(0)
	var watching crew.Crew
	watching.Go(func() {
		select {
		case s := <-signals:
			received, _ = s.(syscall.Signal)
			cancel()
		case <-ctx.Done():
		}
	})
	code, err := bastion.Copy{
		Socket: socket, By: os.Getenv(realstep.ByVariable), Backups: os.Getenv(bastion.BackupsVariable),
		From: from, To: to, Tree: tree, Streams: harness.Streams{In: cl.In, Out: cl.Console.Out, Err: cl.Console.Err},
	}.Run(ctx)
	cancel()
	watching.Wait()
	signal.Stop(signals)
	if received != 0 && syscall.Kill(os.Getpid(), received) == nil {
		<-time.After(time.Second) // wait for the kernel to deliver the signal
	}
	return cl.finish(code, err)
}
