//go:build linux

package docker

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/child"
	"github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/lifecycle"
	"github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/systemd"
	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/etcdconfig"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/staticpod"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
)

// situation has the facts that decide whether a host keeps etcd's container running.
type situation struct {
	declared   *layout.Container
	files      files
	understood time.Time // when the files were last read without an error
	dockerd    systemd.UnitState
	unit       systemd.UnitState // the unit that starts the container, if any
	containers []container       // the newest first
	running    []*process        // the oldest first
}

// files describes the etcd container that the host's configuration (Compose file, unit or script) would create now.
type files struct {
	name, restartPolicy string             // the container's name and restart policy
	settings            *etcdconfig.Config // nil if err is set
	dataDir, walDir     string             // on the host
	inputs              []string           // the command line and environment, for comparison; set only with a layout.Launch
	err                 error
}

func (s *situation) containerOf(p *process) container {
	if at := slices.IndexFunc(s.containers, func(c container) bool { return c.ID == p.container }); at >= 0 {
		return s.containers[at]
	}
	return container{}
}

func (s *situation) runsEtcd(c container) bool {
	return slices.ContainsFunc(s.running, func(p *process) bool { return p.container == c.ID })
}

// isDeclared reports whether c is the container that the host's configuration defines. If the configuration does not name one,
// the container of the oldest running etcd is assumed.
func (s *situation) isDeclared(c container) bool {
	if s.declared.Name == "" && s.declared.Compose == nil {
		return c.ID != "" && len(s.running) > 0 && s.running[0].container == c.ID
	}
	return c.ID != "" && (c.is(s.declared) || c.Name == s.files.name)
}

// isOfUnit reports whether the host's unit has started a container, and would do so again.
func (s *situation) isOfUnit(c container) bool {
	return s.isDeclared(c) && (s.unit.Busy || s.unit.Oneshot)
}

// isSupervised reports whether c is the member's permanent container, as opposed to a temporary one that an operator started.
func (s *situation) isSupervised(c container) bool {
	if s.isDeclared(c) {
		return s.unit.Name == "" || s.isOfUnit(c) || c.startsAtBoot()
	}
	return c.startsAtBoot() && (s.runsEtcd(c) || c.hasEtcdCommand())
}

// member returns the container that runs the member's etcd, or else the newest that is meant for it.
func (s *situation) member() (container, bool) {
	candidates := slices.DeleteFunc(slices.Clone(s.containers), func(c container) bool { return !s.isSupervised(c) })
	if len(candidates) == 0 {
		return container{}, false
	}
	return candidates[max(0, slices.IndexFunc(candidates, func(c container) bool { return c.State.Running }))], true
}

// isMeantToRun reports whether an etcd runs, or starts without an operator.
func (s *situation) isMeantToRun() bool {
	c, exists := s.member()
	switch {
	case len(s.running) > 0, s.unit.Busy && !s.unit.Exited:
		return true
	case !exists, !s.dockerd.Busy:
		return false
	}
	return c.State.Running || s.dockerd.Active != "active" // dockerd starts its containers before it is active
}

// describe fills in st from the oldest etcd process, because a later one with the same ports or data directory cannot run.
func (s *situation) describe(st *harness.EtcdState) {
	st.Manifest = s.isMeantToRun()
	st.Unit = s.status()
	member, _ := s.member()
	st.ContainerExited = s.dockerd.Busy && member.hasExited()
	st.PID = 0
	st.Paused = false
	st.ByHand = ""
	st.ProblemKind = ""
	st.Problem = ""
	for _, p := range slices.Backward(s.running) {
		c := s.containerOf(p)
		stat, _ := child.StatOf(p.pid)
		st.PID = p.pid
		st.Paused = stat.Paused || c.State.Paused
		st.Settings = lifecycle.Settings(p.settings)
		st.DataDir = cmp.Or(p.dataDir, st.DataDir)
		st.WALDir = cmp.Or(p.wal.Dir, st.WALDir)
		if p.gone || p.settings == nil {
			continue
		}
		if !s.isSupervised(c) {
			st.ByHand = p.settings.Get("listen-client-urls")
		}
		if kind, problem := s.problem(p); problem != "" {
			st.ProblemKind = kind
			st.Problem = problem
		}
	}
}

// status returns the text of harness.EtcdState.Unit.
func (s *situation) status() string {
	switch c, exists := s.member(); {
	case !s.dockerd.Busy:
		return s.dockerd.String()
	case exists:
		return c.String() + " " + c.status()
	case s.unit.Name != "" && !s.unit.Exited:
		return s.unit.String()
	}
	return "etcd has no container"
}

// problem says why an etcd that runs would not run after a reboot or in a new container, "" if it would.
func (s *situation) problem(p *process) (harness.ProblemKind, string) {
	c := s.containerOf(p)
	inContainer := func(dir string) bool { return strings.HasPrefix(dir, staticpod.ContainerRoot) }
	kind, problem := s.restartProblem(p, c)
	switch {
	case c.ID == "":
		return harness.ProblemByHand, fmt.Sprintf("etcd (pid %d) runs outside Docker, so it does not come back after a crash or a reboot", p.pid)
	case !s.isSupervised(c):
		return harness.ProblemByHand, fmt.Sprintf("etcd runs in %s, which neither a unit nor a restart policy starts after a reboot", c)
	case inContainer(p.dataDir), inContainer(p.wal.Dir):
		noVolume := fmt.Sprintf("etcd would lose data if %s were removed: the data directory %s or the write-ahead log is not in a volume",
			c, p.settings.Path("data-dir"))
		return harness.ProblemVolatile, lifecycle.JoinProblems(noVolume, problem)
	case realhost.IsVolatile(p.dataDir), realhost.IsVolatile(p.wal.Dir):
		return harness.ProblemVolatile, lifecycle.JoinProblems(lifecycle.VolatileProblem(p.dataDir, p.wal.Dir), problem)
	}
	return kind, problem
}

// restartProblem says why the etcd in c would not start again with the same settings, "" if it would.
func (s *situation) restartProblem(p *process, c container) (harness.ProblemKind, string) {
	drift := s.drift(p)
	// Report drift first if the configuration has no restart policy, so that this existing flaw does not hide a mistake in the
	// recovery.
	lacksPolicy := s.unit.Name == "" && s.files.err == nil && !shellscan.StartsAtBoot(s.files.restartPolicy)
	if drift != "" && lacksPolicy {
		return harness.ProblemUnitDiffers, drift
	}
	if kind, problem := s.bootProblem(c); problem != "" {
		return kind, lifecycle.JoinProblems(problem, drift)
	}
	if unitWatches := s.unit.Busy && !s.unit.Exited; !unitWatches && restartsAfterCrash(s.files.restartPolicy) && !restartsAfterCrash(c.RestartPolicy.Name) {
		return harness.ProblemRestartPolicy, fmt.Sprintf("%s has lost the restart policy %s, so etcd stays down after a crash", c, s.files.restartPolicy)
	}
	return harness.ProblemUnitDiffers, drift
}

// bootProblem explains why the next boot would not start c, or would also start a second etcd. It returns "" if there is no
// problem.
func (s *situation) bootProblem(c container) (harness.ProblemKind, string) {
	for _, other := range s.containers {
		if other.ID != c.ID && s.isSupervised(other) && (other.returnsAtBoot() || (other.State.Running && other.startsAtBoot())) {
			return harness.ProblemSecondContainer, fmt.Sprintf("%s has the restart policy %s, so the next boot starts a second etcd in addition to %s",
				other, other.RestartPolicy.Name, c)
		}
	}
	switch {
	case s.isOfUnit(c):
		return s.unit.ProblemKind, s.unit.Problem
	case s.dockerd.ProblemKind == harness.ProblemNotEnabled: // before the policy, which may always have been missing
		return s.dockerd.ProblemKind, s.dockerd.Problem
	case !c.startsAtBoot():
		return harness.ProblemRestartPolicy, fmt.Sprintf("%s has the restart policy %q, so etcd does not start at the next boot", c, cmp.Or(c.RestartPolicy.Name, "no"))
	}
	return "", ""
}

// drift describes how a container recreated from the host's configuration would differ from the running etcd. It returns "" if
// there is no significant difference. A start script without a unit is ignored, because nothing runs it again.
func (s *situation) drift(p *process) string {
	source := s.declared.Source
	settings, dataDir := s.comparableSettings(p)
	switch {
	case s.unit.Name == "" && s.declared.Compose == nil:
		return ""
	case s.files.err != nil && s.containerOf(p).Created.After(s.understood):
		return "" // Docker accepted a configuration that firedrill cannot parse
	case s.files.err != nil:
		return fmt.Sprintf("%s cannot start etcd again: %s", source, strings.SplitN(s.files.err.Error(), "\n", 2)[0]) // without the hint
	case s.files.dataDir != dataDir:
		return fmt.Sprintf("%s would start etcd with the data in %s, but etcd currently uses %s", source, s.files.dataDir, dataDir)
	}
	if how := lifecycle.Drift(settings, s.files.settings); how != "" {
		return source + " would start etcd " + how
	}
	return ""
}

// comparableSettings returns the settings and the data directory of an etcd, to compare them with the host's files. An entrypoint
// that gets the same command and variables from the files is expected to choose the same settings, so only the mounts count then.
func (s *situation) comparableSettings(p *process) (*etcdconfig.Config, string) {
	c := s.containerOf(p)
	inputs := layout.Inputs(append([]string{c.Path}, c.Args...), c.Config.Env)
	if launch := s.declared.Launch; launch != nil && slices.Equal(inputs, s.files.inputs) {
		if settings, err := etcdconfig.Read(launch.With(layout.WithFlags(c.Config.Env, c.Args))); err == nil {
			return settings, c.onHost(settings.Path("data-dir"))
		}
	}
	return p.settings, p.dataDir
}
