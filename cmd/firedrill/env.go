package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"os"

	"github.com/spf13/cobra"

	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/usage"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/bastion"
	"github.com/etcd-firedrill/firedrill/harness/operator"
)

func (a *app) envCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "env",
		Short: "print the current variables of a runbook or a game day's shell",
		Long: "Print the current variables of a runbook, or of a shell on a game day, as lines for a POSIX shell:\n\n" +
			"  eval \"$(firedrill env)\"\n\n" +
			"A shell is opened before anything breaks, and keeps the variables of that moment. Afterwards this command shows\n" +
			"which hosts are up, which are lost, which are spare, and their addresses. PATH is not changed.\n\n" +
			outside,
		Args: usage.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			socket, err := drillSocket()
			if err != nil {
				return err
			}
			defaultSignals()
			var printed bytes.Buffer
			call := bastion.Call{By: os.Getenv(bastion.ByVariable), Verb: bastion.Env}
			code, err := bastion.Do(c.Context(), socket, call, harness.Streams{Out: &printed, Err: a.console.Err})
			if err != nil || code != 0 {
				return a.answered(code, err)
			}
			var kit operator.Kit
			if err := json.Unmarshal(printed.Bytes(), &kit); err != nil {
				return fmt.Errorf("read the environment from the drill: %w", err)
			}
			_, err = io.WriteString(a.console.Out, kit.Exports())
			return err
		},
	}
}
