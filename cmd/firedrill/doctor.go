package main

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/console"
	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/doctor"
	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/download"
	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/usage"
	"github.com/etcd-firedrill/firedrill/harness/container"
	"github.com/etcd-firedrill/firedrill/harness/kubernetes/programs"
)

func (a *app) doctorCommand() *cobra.Command {
	var hosts hostFlags
	var kubernetesBin string
	var release download.Release
	c := &cobra.Command{
		Use:   "doctor",
		Short: "say which kinds of drill can run here, and the remedy for the others",
		Long: "Make the checks that drills make before they start. Each kind of drill is ready, blocked or untried, and a hint says\n" +
			"what to do. No host is started, and nothing is pulled or built. A Kubernetes cluster is contacted only if you type\n" +
			"--runtime kubernetes.\n\n" +
			"The exit code is for the hosts that `firedrill run` would use with the same flags: 0 ready, 1 blocked, 2 untried.\n" +
			"3 means that firedrill failed or the command was wrong.",
		Example: `  # Check this machine
  firedrill doctor

  # Fail unless hosts can be containers
  firedrill doctor --runtime container`,
		Args: usage.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			if err := a.checkRules(&hosts); err != nil {
				return err
			}
			if err := hosts.validate(); err != nil {
				return err
			}
			if err := checkRelease(release, true); err != nil {
				return err
			}
			a.sayDefaults()
			result := doctor.Examine(c.Context(), doctor.Options{
				Hosts: hosts.Options, KubernetesBin: kubernetesBin, Release: release,
				ContactCluster: hosts.Runtime == "kubernetes" && !a.isDefault("--runtime"),
			})
			if err := context.Cause(c.Context()); err != nil {
				return err
			}
			a.code = map[doctor.State]int{doctor.Ready: exitHeld, doctor.Blocked: exitViolated, doctor.Untried: exitInconclusive}[result.State]
			return a.console.Result(result.Text(a.console.Style.Width), console.Line(result))
		},
	}
	f := c.Flags()
	f.StringVar(&hosts.BaseImage, "base-image", "", "`image` of Debian for real hosts (default: "+container.DefaultBaseImage+")")
	f.StringVar(&kubernetesBin, "kubernetes-bin", "", "`directory` with the Kubernetes binaries (default: $"+programs.Variable+", or firedrill's own)")
	f.StringVar(&release.Version, "kubernetes-version", "", "look for the downloaded binaries of this `version` of Kubernetes")
	a.console.AddFormatFlags(c)
	hosts.add(c, false)
	return c
}
