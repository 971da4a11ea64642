package main

import (
	"time"

	"github.com/spf13/cobra"

	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/usage"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/bastion"
)

func (a *app) announceCommand() *cobra.Command {
	return a.verbCommand(bastion.Announce, "point clients at these hosts, in a runbook or on a game day",
		"Point the clients of this drill at these hosts only, as you would tell users where the recovered cluster is.")
}

func (a *app) restartComponentsCommand() *cobra.Command {
	return a.verbCommand(bastion.RestartComponents, "restart the long-lived clients, in a runbook or on a game day",
		"Restart the long-lived clients of this drill, such as kube-apiserver, so that none keeps data from before the\n"+
			"restore. The command returns when each of them has listed all keys again.")
}

func (a *app) stopControllersCommand() *cobra.Command {
	return a.verbCommand(bastion.StopControllers, "stop Kubernetes' controllers, in a runbook or on a game day",
		"Stop kube-controller-manager and kube-scheduler, before a restored etcd serves. They would act on their old caches,\n"+
			"and delete healthy pods. In a drill without Kubernetes the command does nothing.")
}

func (a *app) startControllersCommand() *cobra.Command {
	var after time.Duration
	c := &cobra.Command{
		Use:   bastion.StartControllers,
		Short: "start Kubernetes' controllers again, in a runbook or on a game day",
		Long: "Start kube-controller-manager and kube-scheduler, once the API server has answered for a few seconds. In a drill\n" +
			"without Kubernetes the command does nothing.\n\n" + outside,
		Args: usage.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			return a.ask(c.Context(), nil, bastion.StartControllers, after.String())
		},
	}
	c.Flags().DurationVar(&after, "after", harness.ControllersWait, "start them when the API server has answered for this `time`")
	return c
}

func (a *app) backupsCommand() *cobra.Command {
	return a.verbCommand(bastion.Backups, "list the backups, in a runbook or on a game day",
		"List the backups of this drill, newest first: name, age, revision, keys,\n"+
			"hash and size. `firedrill host cp \"$"+bastion.BackupsVariable+"\"/NAME HOST:PATH` puts one on a host.")
}
