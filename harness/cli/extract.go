package cli

import (
	"context"
	"errors"
	"fmt"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/etcd-firedrill/firedrill/harness/cli/internal/config"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/console"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/usage"
	"github.com/etcd-firedrill/firedrill/harness/internal/backup/extract"
	"github.com/etcd-firedrill/firedrill/harness/internal/backup/snapshot"
	"github.com/etcd-firedrill/firedrill/harness/internal/kube/encryption"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// extractOptions are the flags of extract.
type extractOptions struct {
	extract.Options
	maxUnpacked      string
	encryptionConfig string
}

func (a *app) extractCommand() *cobra.Command {
	var o extractOptions
	c := &cobra.Command{
		Use:   "extract BACKUP",
		Short: "get deleted keys or a deleted namespace back from a backup",
		Long: "Read keys or a Kubernetes namespace from a backup, show what differs from a newer snapshot, and write files that create\n" +
			"what is missing. All other writes are kept. It starts no etcd and changes no server: you apply the files.\n\n" +
			"BACKUP and --against take what `firedrill rehearse` takes: a file, - for standard input, a directory,\n" +
			"s3://BUCKET/PREFIX or rclone:REMOTE:PATH. They may be compressed, archived and encrypted. Of several backups, it takes the\n" +
			"newest that still has what is missing. A deleted key gets its last value from the history of --against.\n\n" +
			"With --prefix, --out gets inputs for `etcdctl txn`, and a script that applies them. With --namespace, it gets manifests\n" +
			"for `kubectl create`. It prints the commands to run. Keys with leases and objects that a controller creates are left out.\n\n" +
			"Exit codes: 0 done, 1 a snapshot is damaged or cannot be decrypted, or the backup lacks the selection, 3 another error.",
		Example: `  # Show what has happened to a prefix since last night
  firedrill extract last-night.tar.age --prefix /app/ --against now.db

  # Write the deleted keys. Then run: sh undelete/apply.sh etcdctl
  firedrill extract last-night.tar.age --prefix /app/ --against now.db --out undelete

  # Write a deleted namespace. Then run the printed commands
  firedrill extract /mnt/backups --namespace shop --against now.db --out shop`,
		Args:        usage.OneArg,
		Annotations: map[string]string{usualAnnotation: "prefix namespace against age-identity encryption-config out show-values"},
		RunE: func(c *cobra.Command, args []string) error {
			for _, name := range []string{"namespace", "out"} { // drills accept them empty
				if f := c.Flags().Lookup(name); f.Changed && config.IsEmpty(f.Value.String()) {
					return config.EmptyError("the value of --" + name)
				}
			}
			o.Backup = args[0]
			return a.runExtract(c.Context(), o)
		},
	}
	f := flagGroup(c, "What to extract")
	f.StringArrayVar(&o.Prefixes, "prefix", nil, "select the keys that begin with this `prefix`; may be repeated. With --namespace, it chooses one of several clusters, as in /registry/")
	f.StringVar(&o.Namespace, "namespace", "", "select the Kubernetes namespace with this `name`")
	f.StringVar(&o.Against, "against", "", "compare with this newer `snapshot`, and write only what it lacks")
	f.Int64Var(&o.DeletedAt, "deleted-at", 0, "write what existed just before this `revision`, at which the deletion began, and nothing that was deleted earlier")
	f.BoolVar(&o.RestoredSince, "restored-since", false, "accept other members and revisions in --against, because the cluster was restored since the backup")
	f.BoolVar(&o.IncludeLeased, "include-leased", false, "also write keys that had a lease; they get none, so they never expire")
	f.BoolVar(&o.IncludeOwned, "include-owned", false, "also write objects that a controller owns, such as the Pods of a Deployment")
	f.BoolVar(&o.SkipUnreadable, "skip-unreadable", false, "write the other objects if some cannot be decrypted or decoded")

	flagGroup(c, "Opening the snapshots")
	f.StringVar(&o.Query.S3.Endpoint, "s3-endpoint", "", s3EndpointHelp)
	f.StringVar(&o.Query.Member, "expect-member", "", "in a directory or a bucket, use only backups of the cluster with this member `name`")
	addUnpackingFlags(f, &o.Query.Unpacking, &o.maxUnpacked, &o.SkipHashCheck)
	f.StringVar(&o.encryptionConfig, "encryption-config", "", "decrypt objects with the API server's encryption configuration in this `file` (default: the one in the archive)")

	flagGroup(c, "Output")
	f.StringVar(&o.Out, "out", "", "write the files to this new `directory` (default: only show the differences)")
	f.IntVar(&o.Limits.Operations, "max-txn-ops", extract.DefaultOperations, "put at most `n` keys into a transaction, as etcd's flag of this name requires")
	f.IntVar(&o.Limits.RequestBytes, "max-request-bytes", extract.DefaultRequestBytes, "put at most `n` bytes into a transaction, as etcd's flag of this name requires")
	f.BoolVar(&o.ShowValues, "show-values", false, "also print the values, including secrets")
	a.console.AddFormatFlags(c)

	// A forgotten variable must not select, write or print data. FIREDRILL_NAMESPACE and FIREDRILL_OUT are for drills.
	for _, name := range []string{"prefix", "namespace", "against", "deleted-at", "restored-since", "include-leased", "include-owned", "skip-unreadable", "out", "show-values"} {
		config.MarkTypedOnly(f.Lookup(name))
	}
	return c
}

func (o *extractOptions) validate() error {
	switch {
	case config.IsEmpty(o.Backup):
		return config.EmptyError("BACKUP")
	case len(o.Prefixes) == 0 && o.Namespace == "":
		return hint.Add(errors.New("nothing is selected"), "pass --prefix PREFIX or --namespace NAME")
	case o.Namespace != "" && len(validation.IsDNS1123Label(o.Namespace)) > 0:
		return fmt.Errorf("--namespace: %q is not the name of a namespace", o.Namespace)
	case o.Namespace == "" && (o.IncludeOwned || o.SkipUnreadable):
		return errors.New("--include-owned and --skip-unreadable require --namespace")
	case o.DeletedAt < 0:
		return fmt.Errorf("--deleted-at: %d is not a revision", o.DeletedAt)
	case o.Against == "" && (o.DeletedAt > 0 || o.RestoredSince):
		return hint.Add(errors.New("--deleted-at and --restored-since require --against"), "take a snapshot of the cluster as it is now")
	case o.Backup == snapshot.StandardInput && o.Against == snapshot.StandardInput:
		return errors.New("only one of BACKUP and --against can be standard input")
	case o.Limits.Operations < 1 || o.Limits.RequestBytes < 1:
		return errors.New("--max-txn-ops and --max-request-bytes must be at least 1")
	}
	return nil
}

func (a *app) runExtract(ctx context.Context, o extractOptions) error {
	if err := o.validate(); err != nil {
		return err
	}
	if err := completeUnpacking(&o.Query.Unpacking, o.maxUnpacked); err != nil {
		return err
	}
	if o.encryptionConfig != "" {
		var err error
		if o.Encryption, err = encryption.Read(o.encryptionConfig); err != nil {
			return err
		}
	}

	done := a.console.Busy(func() string { return "extracting from the backup" })
	result, err := extract.Run(ctx, o.Options)
	done()
	if snapshot.IsUnfit(err) || snapshot.IsNone(err) || errors.Is(err, extract.ErrNotInBackup) {
		a.console.Complain(err)
		a.code = exitViolated
		return nil
	}
	if err != nil {
		return err
	}
	err = a.console.Result(result.Text(), console.Line(result))
	for _, warning := range result.Warnings {
		a.console.WarnOnce(warning)
	}
	return err
}
