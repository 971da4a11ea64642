package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/etcd-firedrill/firedrill/harness/cli/internal/config"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/option"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/planfile"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/usage"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/starter"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports/outline"
)

const runbookExample = `  # Write a runbook for your servers; the output shows the command that tests it
  firedrill runbook new member-lost replace.sh --cluster ./cluster

  # Write a documented procedure as a script for drills, and test it
  firedrill runbook new etcd-snapshot-restore restore.sh
  firedrill run etcd-snapshot-restore --runbook ./restore.sh --allow-unsafe-runbook`

func (a *app) runbookCommand() *cobra.Command {
	c := &cobra.Command{
		Use:     "runbook",
		Short:   "write or update a starter runbook",
		Long:    "Write or update a runbook for your cluster, or turn a documented procedure into a script for drills.",
		Example: runbookExample,
	}
	return usage.Group(c, a.newRunbookCommand(), a.updateRunbookCommand())
}

func (a *app) newRunbookCommand() *cobra.Command {
	var cluster string
	c := &cobra.Command{
		Use:   "new DISASTER|SCENARIO [FILE]",
		Short: "write a runbook for a disaster, or a documented scenario's steps",
		Long: "Print a runbook, or write it to FILE and make it executable. An existing FILE is not changed.\n\n" +
			"For " + words.And(starter.Disasters) + ", the runbook is\n" +
			"a bash script with the hosts, paths and certificates of --cluster. It uses ssh, and runs on your servers without\n" +
			"firedrill. With --check, the script only checks these servers.\n\n" +
			"For a documented scenario, the runbook is a POSIX sh script whose steps cite the source document. That script\n" +
			"reaches the hosts with `firedrill host`, so it runs only in a drill.",
		Example:           runbookExample,
		Args:              usage.Args(1, 2, "requires a disaster or scenario, and optionally a file"),
		ValidArgsFunction: a.completeNames,
		RunE: func(c *cobra.Command, args []string) error {
			sc, err := a.named(args[0])
			if err != nil {
				return err
			}
			if slices.Contains(args, "") {
				return config.EmptyError("the name of the file")
			}
			file := cmp.Or(args[1:]...)
			if sc.NeedsRecovery {
				return a.newStarterRunbook(c.Context(), sc.Name, cluster, file)
			}

			if cluster != "" {
				err := fmt.Errorf("--cluster applies only to disasters, but %s is a documented scenario", sc.Name)
				return hint.Add(err, "omit --cluster, or specify one of %s", words.And(starter.Disasters))
			}
			text, err := outline.Runbook(sc, sc.Given.Hosts())
			if err != nil {
				return err
			}
			return a.outputRunbook(c.Context(), file, text)
		},
	}
	c.Flags().StringVar(&cluster, "cluster", "", "write a disaster's runbook for this `cluster`: a directory, systemd, kubeadm or docker")
	config.MarkTypedOnly(c.Flags().Lookup("cluster"))
	return c
}

// newStarterRunbook writes the starter runbook of a disaster, and prints the command that tests it.
func (a *app) newStarterRunbook(ctx context.Context, disaster, cluster, file string) error {
	if cluster == "" && slices.Contains(starter.Disasters, disaster) {
		err := fmt.Errorf("a runbook for %s requires --cluster, because the script contains your host names and paths", disaster)
		return hint.Add(err, "add --cluster DIR, with a directory from `firedrill cluster import`; or try --cluster systemd")
	}
	draft, err := a.generator().EmptyDraft(cmp.Or(cluster, planfile.ExampleCluster)) // the other disasters are refused for any cluster
	if err != nil {
		return err
	}
	runbook, err := a.generator().RunbookFor(draft, disaster)
	if err != nil {
		return err
	}
	if err := a.outputRunbook(ctx, file, runbook.Script); err != nil {
		return err
	}

	for _, warning := range runbook.Warnings {
		a.console.WarnOnce(warning)
	}
	if file == "" {
		return nil
	}
	a.console.Say("wrote %s; read it, and test it:\n  %s", words.Quote(file), commandToTest(draft, runbook, file))
	if !slices.Contains(layout.Builtins, cluster) {
		a.recommendCheck(file)
	}
	return nil
}

// commandToTest returns the command line that tests a starter runbook in a file.
func commandToTest(draft planfile.Draft, runbook planfile.Runbook, file string) string {
	line := []string{"firedrill run", runbook.Disaster}
	add := func(flag string, values ...string) {
		for _, value := range values {
			line = append(line, flag, words.Quote(value))
		}
	}

	add("--cluster", draft.Cluster)
	if draft.HasEtcdVersion {
		add("--etcd-version", ofNodes)
	}
	if draft.Kubernetes {
		line = append(line, "--kubernetes")
	}
	add("--victim", option.EachVictim)
	add("--runbook", file)
	add("--arg", runbook.Args...)
	add("--input", runbook.Input...)
	add("--env", runbook.Env...)
	if runbook.ExpectLoss != "" {
		add("--expect-loss", runbook.ExpectLoss)
	}
	return strings.Join(line, " ")
}

// outputRunbook writes a runbook to a new file, or prints it if file is "".
func (a *app) outputRunbook(ctx context.Context, file, text string) error {
	if file == "" {
		_, err := io.WriteString(a.console.Out, text)
		return err
	}
	if err := writeRunbook(file, text); err != nil {
		return err
	}
	a.warnOfIgnored(ctx, file)
	return nil
}

// writeRunbook writes a new file.
func writeRunbook(path, text string) error {
	f, err := os.OpenFile(path, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o755)
	if errors.Is(err, os.ErrExist) {
		return hint.Add(fmt.Errorf("write the runbook: %w", err), "choose another file name; existing files are not overwritten")
	}
	if err != nil {
		return fmt.Errorf("write the runbook: %w", err)
	}
	_, err = io.WriteString(f, text)
	if err = errors.Join(err, f.Close()); err != nil {
		return errors.Join(fmt.Errorf("write the runbook: %w", err), os.Remove(path))
	}
	return nil
}
