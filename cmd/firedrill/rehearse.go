package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/outfile"
	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/terminal"
	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/usage"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/observe"
	"github.com/etcd-firedrill/firedrill/harness/rehearse"
	"github.com/etcd-firedrill/firedrill/harness/snapshot"
	"github.com/etcd-firedrill/firedrill/harness/store"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/policy"
	"github.com/etcd-firedrill/firedrill/reports/render"
)

// rehearseOptions are the flags of rehearse.
type rehearseOptions struct {
	hosts      hostFlags
	options    rehearse.Options
	user       string
	pick       string // newest or random
	dryRun     bool
	report     outfile.File
	junit      outfile.File
	prometheus outfile.File
}

// passwordVariable may hold the password of --user, to keep it off the command line.
const passwordVariable = "FIREDRILL_PASSWORD"

func (a *app) rehearseCommand(o *rehearseOptions) *cobra.Command {
	*o = rehearseOptions{report: outfile.File{Name: "--report"}, junit: outfile.File{Name: "--junit"}, prometheus: outfile.File{Name: "--prometheus"}}
	c := &cobra.Command{
		Use:   "rehearse SNAPSHOT",
		Short: "restore your own backup into a temporary cluster, and prove what comes back",
		Long: "Restore your own backup into a temporary cluster, and prove what comes back.\n\n" +
			"SNAPSHOT is a file, - for standard input, a directory or s3://BUCKET/PREFIX (the newest snapshot below it), or the\n" +
			"beginning of names, 'PATH*' or 's3://BUCKET/PREFIX*'. Files that other tools keep beside snapshots are passed over, and\n" +
			"gzip, zip and zstd are unpacked. The source is only read.\n\n" +
			"The snapshot's checksum is verified, and the hosts' own etcdutl restores it on all of them. Then every member must\n" +
			"serve, hold the same data, list the same members and raise no alarm, and the cluster must accept writes. It must also\n" +
			"survive a restart of each host, a restart of all at once, and the loss of the leader. These do not count for --rto.\n\n" +
			"--max-age goes by the time of the last change, and a copy of an old backup looks new. --expect-revision-at-least, with\n" +
			"the revision of the last backup, finds that.\n\n" +
			"Keys and values are never printed. Common key prefixes are, with counts and sizes, unless --no-keys is given.\n\n" +
			"Exit codes: 0 everything held; 1 the backup is damaged or missing, or does not keep a bound; 2 something could not be\n" +
			"seen; 3 the backup could not be reached, or firedrill broke or was misused.",
		Args: usage.OneArg,
		RunE: func(c *cobra.Command, args []string) error {
			o.options.Snapshot = args[0]
			o.options.Version, o.options.EtcdArgs = version(), o.hosts.etcdArgs
			return a.runRehearsal(c.Context(), o)
		},
	}
	f := c.Flags()
	o.hosts.add(c)
	f.IntVar(&o.options.Members, "members", rehearse.DefaultMembers, "temporary cluster of `n` members")
	f.StringVar(&o.options.S3Endpoint, "s3-endpoint", "", "the S3 server's `url` (default: Amazon's); credentials come from AWS_* variables and files")
	f.StringVar(&o.user, "user", "", "act as this user of a snapshot with authentication (`name[:password]`; default: root); without a password by certificate; the password may also be in "+passwordVariable)
	f.BoolVar(&o.options.SkipHashCheck, "skip-hash-check", false, "take a database without a checksum: the member/snap/db of a data directory")
	f.StringVar(&o.options.EncryptionConfig, "encryption-config", "", "fail if the Kubernetes encryption configuration in this `file` does not decrypt every encrypted value")
	f.StringVar(&o.options.Verify, "verify", "", "run this `program` against the restored cluster, with ETCDCTL_ENDPOINTS set, and fail unless it exits with 0")
	f.StringVar(&o.pick, "pick", "newest", "which snapshot of several: newest or random")
	f.BoolVar(&o.options.NoKeys, "no-keys", false, "do not print key prefixes")
	f.TextVar((*policy.Duration)(&o.options.MaxAge), "max-age", policy.Duration(0), "fail if the snapshot is older than this `duration`, for example 26h or 2d, by its last modification")
	f.DurationVar(&o.options.RTO, "rto", 0, "fail if it takes longer than this `duration` until every member serves the same data")
	f.Int64Var(&o.options.MinKeys, "min-keys", 1, "fail if there are fewer than `n` keys")
	f.Int64Var(&o.options.Revision, "expect-revision-at-least", 0, "fail if the snapshot's revision is lower than this `revision`")
	a.console.AddFormatFlags(c)
	a.quietFlag(c)
	f.BoolVar(&o.dryRun, "dry-run", false, "print which snapshot would be taken and about how long it takes; start and write nothing")
	f.StringVar(&o.report.Path, "report", "", "write the report as -o json prints it into a `file`")
	f.StringVar(&o.junit.Path, "junit", "", "write a JUnit `file`")
	f.StringVar(&o.prometheus.Path, "prometheus", "", "write a `file` for the textfile collector of Prometheus's node exporter")
	return c
}

// runRehearsal runs a rehearsal, or refuses before anything is started. Metrics and test results
// are also written if it broke.
func (a *app) runRehearsal(ctx context.Context, o *rehearseOptions) error {
	if o.user != "" {
		name, password, ok := strings.Cut(o.user, ":")
		if !ok {
			password = os.Getenv(passwordVariable)
		}
		o.options.As = observe.Login{Name: name, Password: password}
	}
	o.options.Random = o.pick == "random"
	if !o.options.Random && o.pick != "newest" {
		return fmt.Errorf("--pick %s: it is newest or random", o.pick)
	}
	if err := errors.Join(o.options.Validate(), o.hosts.validate()); err != nil {
		return err
	}
	if o.dryRun {
		return a.forecastRehearsal(ctx, o)
	}
	if err := errors.Join(o.report.Check(), o.junit.Check(), o.prometheus.Check()); err != nil {
		return err
	}
	before, err := o.prometheus.Read()
	if err != nil {
		return err
	}
	style := terminal.Style(a.console.ProgressOut())
	o.options.Progress = func(e harness.Event) {
		if !a.console.Quiet {
			a.console.Progress(style.Progress(e))
		}
	}
	began := time.Now()
	var report reports.Rehearsal
	rt, err := a.newRuntime(ctx, &o.hosts)
	if err == nil {
		report, err = a.rehearse(ctx, rt, o.options)
	}
	took := time.Since(began)
	written := errors.Join(
		o.report.Write(func(w io.Writer) error {
			if err != nil {
				return nil
			}
			return report.Encode(w)
		}),
		o.junit.Write(func(w io.Writer) error { return render.RehearsalJUnit(w, report, took, err) }),
		o.prometheus.Write(func(w io.Writer) error {
			if err != nil {
				return render.BrokenRehearsalMetrics(w, o.options.Snapshot, began, before)
			}
			return render.RehearsalMetrics(w, report, before)
		}))
	if err != nil {
		return errors.Join(err, written)
	}
	a.code = codeOf(report.Verdict)
	if a.console.JSON() {
		return errors.Join(written, report.Encode(a.console.Out))
	}
	a.console.Print("\n" + style.Rehearsal(report))
	return written
}

// aboutRehearsal is how long a rehearsal takes on two cores, without a large database.
const aboutRehearsal = 5 * time.Second

// forecastRehearsal prints which snapshot would be taken.
func (a *app) forecastRehearsal(ctx context.Context, o *rehearseOptions) error {
	where, err := o.hosts.planned(ctx)
	if err != nil {
		return err
	}
	source, err := snapshot.Locate(ctx, o.options.Snapshot, snapshot.Query{
		Random: o.options.Random, S3: store.Options{Endpoint: o.options.S3Endpoint, Credentials: o.options.Credentials},
	})
	if snapshot.IsNone(err) { // as the rehearsal would end
		a.console.Complain(err)
		a.code = exitViolated
		return nil
	}
	if err != nil {
		return err
	}
	p := render.RehearsalPlan{
		Location: o.options.Snapshot, Snapshot: source.Object, Taken: source.Taken, Bytes: max(source.Bytes, 0), PassedOver: source.PassedOver,
		Members: o.options.Members, Runtime: where,
	}
	if !p.Taken.IsZero() {
		p.Age = time.Since(p.Taken).Milliseconds()
	}
	p.Takes = aboutRehearsal.Milliseconds() + p.Bytes>>20*100 // 100 s for each GiB
	return errors.Join(a.console.Result(a.console.Style.RehearsalPlan(p), p), source.Close())
}
