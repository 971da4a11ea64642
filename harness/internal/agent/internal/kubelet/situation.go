//go:build linux

package kubelet

import (
	"os"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/agent/internal/lifecycle"
)

// situation has the facts that decide whether a host keeps etcd's Pod running.
type situation struct {
	node           *Node // nil: the host has no units
	unitRuns       func(name string) bool
	declared       declared
	held, etcdRuns bool
}

// describe sets the fields that do not depend on etcd's process.
func (s situation) describe(st *harness.EtcdState) {
	problem, off, gone := s.unitProblem()
	st.Manifest = (s.declared.pod != nil || s.declared.invalid) && !s.held && (!gone || s.etcdRuns)
	st.ProblemKind = ""
	st.Problem = ""
	st.NoDataVolume = s.declared.noDataVolume
	st.VolatileData = s.declared.volatileData
	st.Unit = ""
	switch {
	case s.declared.problem != "":
		st.ProblemKind = harness.ProblemManifests
		st.Problem = lifecycle.JoinProblems(s.declared.problem, problem)
	case problem != "":
		st.ProblemKind = harness.ProblemKubelet
		st.Problem = problem
	}
	switch {
	case s.held:
		st.Unit = "its Pod is stopped"
	case off:
		st.Unit = "kubelet.service or containerd.service is stopped"
	}
}

// unitProblem explains why the node cannot run Pods now or after a reboot, or returns "". off is true if a unit is stopped, and
// gone if that unit is also disabled.
func (s situation) unitProblem() (problem string, off, gone bool) {
	if s.node == nil {
		return "", false, false
	}
	for _, name := range units {
		file, err := os.Stat(s.node.WantsDir + "/" + name + ".service")
		switch disabled := err != nil || !file.Mode().IsRegular(); {
		case !s.unitRuns(name):
			return name + ".service is not running, so nothing restarts etcd if it exits", true, disabled
		case disabled && problem == "":
			problem = name + ".service is not enabled, so nothing starts etcd after a reboot"
		}
	}
	return problem, false, false
}
