package cli

import (
	"cmp"
	"context"

	"github.com/spf13/cobra"

	"github.com/etcd-firedrill/firedrill/harness/cli/internal/config"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/console"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/doctor"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/download"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/planfile"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/usage"
	"github.com/etcd-firedrill/firedrill/harness/container"
	"github.com/etcd-firedrill/firedrill/harness/internal/kube/programs"
)

func (a *app) doctorCommand() *cobra.Command {
	var hosts hostFlags
	var kubernetesBin string
	var release download.Release
	c := &cobra.Command{
		Use:   "doctor",
		Short: "check which kinds of drill can run here, and suggest fixes",
		Long: "Run the preflight checks of drills. Each kind of drill is reported as ready, blocked or untried, and a hint says\n" +
			"what to do. No host is started, and nothing is pulled or built. A Kubernetes cluster is contacted only if you pass\n" +
			"--runtime kubernetes on the command line.\n\n" +
			"The exit code describes the hosts that `firedrill run` would use with the same flags: 0 ready, 1 blocked, 2 untried.\n" +
			"It is also 1 if system containers are blocked and this directory has a firedrill.yaml, whose drills need them.\n" +
			"3 means an internal or usage error.",
		Example: `  # Check this machine
  firedrill doctor

  # Fail unless hosts can run as containers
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
			plan := a.planOfDoctor(&hosts)
			a.sayDefaults()
			result := doctor.Examine(c.Context(), doctor.Options{
				Hosts: hosts.Options, KubernetesBin: kubernetesBin, Release: release, Plan: plan,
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
	f.StringVar(&hosts.BaseImage, "base-image", "", "Debian `image` for system containers (default: "+container.DefaultBaseImage+")")
	f.StringVar(&kubernetesBin, "kubernetes-bin", "", "`directory` with the Kubernetes binaries (default: $"+programs.Variable+", or firedrill's own)")
	f.StringVar(&release.Version, "kubernetes-version", "", "look for the downloaded binaries of this `version` of Kubernetes")
	a.console.AddFormatFlags(c)
	hosts.add(c, false)
	return c
}

// planOfDoctor returns the plan in the working directory, and gives the hosts its base image. It returns "" if there is
// none, or if the user asks about a runtime that has no system containers.
func (a *app) planOfDoctor(hosts *hostFlags) string {
	asksForOthers := (hosts.Runtime == "process" || hosts.Runtime == "kubernetes") && !a.isDefault("--runtime")
	if asksForOthers || !exists(planfile.Name) {
		return ""
	}
	plan, err := a.parsePlan(planfile.Name)
	if err != nil {
		a.console.WarnOnce(err.Error())
	} else if !config.Given(hosts.flags.Lookup("base-image")) {
		hosts.BaseImage = cmp.Or(plan.Top.Value("base-image"), hosts.BaseImage)
	}
	return planfile.Name
}
