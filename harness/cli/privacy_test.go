//go:build linux

package cli

import (
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/etcd-firedrill/firedrill/fixtures/testdata/needs"
)

// These tests follow a snapshot with a marked value through the commands that take one. They check this rule: a user's data
// exist only on the hosts and in a private directory, and only that user can reach them.
//
// They need root, to act as another user and to read /proc. FIREDRILL_TEST_BINARY names another firedrill to test.

// hostKind is a kind of host.
type hostKind string

const (
	processHosts   hostKind = "processes"
	containerHosts hostKind = "containers"
	realHosts      hostKind = "real hosts"
	podHosts       hostKind = "pods"
)

// privacyCase is a command on one kind of host.
type privacyCase struct {
	command string // rehearse, or run or policy with --preload-from
	hosts   hostKind
	cluster string // of realHosts; "": systemd
	// script is the --verify program or the runbook in testdata/privacy. It prints the marked value, and waits while the test
	// inspects the run. A drill without a script follows the documented procedure.
	script string
	// pausesAtBackup says that the drill waits before its strike instead, because its output is not read.
	pausesAtBackup bool
	// quick are the endings that CI runs.
	quick []runEnding
}

var privacyCases = []privacyCase{
	{command: "rehearse", hosts: processHosts, script: "verify.sh", quick: []runEnding{endsViolated, endsKilled}},
	{command: "rehearse", hosts: containerHosts, script: "verify.sh"},
	{command: "run", hosts: containerHosts, pausesAtBackup: true, quick: []runEnding{endsKilled}},
	{command: "run", hosts: realHosts, script: "restore-by-ssh.sh"},
	{command: "policy", hosts: realHosts, script: "restore-by-ssh.sh"},
}

// privacyCasesOnPods share one Kubernetes node.
var privacyCasesOnPods = []privacyCase{
	{command: "rehearse", hosts: podHosts, script: "verify.sh"},
}

// runEnding is the way in which a run ends.
type runEnding string

const (
	endsHeld        runEnding = "held"
	endsViolated    runEnding = "violated"
	endsInterrupted runEnding = "Ctrl-C"
	endsKilled      runEnding = "SIGKILL"
)

var runEndings = []runEnding{endsHeld, endsViolated, endsInterrupted, endsKilled}

func (c privacyCase) name(ending runEnding) string {
	return c.command + " on " + string(c.hosts) + ", " + string(ending)
}

func (c privacyCase) needs(ending runEnding) []needs.Need {
	all := []needs.Need{needs.Docker}
	if c.hosts == processHosts {
		all = []needs.Need{needs.Hosts}
	}
	if !slices.Contains(c.quick, ending) {
		all = append(all, needs.Slow)
	}
	return all
}

func TestUserDataStaysPrivate(t *testing.T) {
	for _, c := range privacyCases {
		for _, ending := range runEndings {
			t.Run(c.name(ending), func(t *testing.T) {
				needs.Declare(t, c.needs(ending)...)
				followMarkedSnapshot(newPrivacyLab(t).newRun(t, c), ending)
			})
		}
	}
}

func TestUserDataStaysPrivateOnPods(t *testing.T) {
	needs.Declare(t, needs.Kubernetes, needs.Slow)
	lab := newPrivacyLab(t)
	lab.startNode(t)

	for _, c := range privacyCasesOnPods {
		for _, ending := range runEndings {
			t.Run(c.name(ending), func(t *testing.T) { followMarkedSnapshot(lab.newRun(t, c), ending) })
		}
	}
}

func followMarkedSnapshot(r *markedRun, ending runEnding) {
	stopWatching := r.watchResults()
	r.start(ending)
	r.awaitPause()

	r.checkListeners()
	r.checkFilePermissions("while the data are served")

	r.end(ending)
	r.awaitNothingRuns()
	stopWatching()
	r.checkLog()
	r.checkFilePermissions("after the run")

	r.checkNothingIsLeft()
}

// end ends a paused run, and checks its exit code.
func (r *markedRun) end(ending runEnding) {
	switch ending {
	case endsHeld:
		r.resume()
		if r.command == "policy" {
			r.expectExit(exitInconclusive) // a single drill proves no target
		} else {
			r.expectExit(exitHeld)
		}
	case endsViolated:
		r.resume()
		r.expectExit(exitViolated)
	case endsInterrupted:
		r.signal(syscall.SIGINT)
		r.log.resume()
		r.expectExit(exitBroke)
	case endsKilled:
		r.signal(syscall.SIGKILL)
		r.log.resume()
		r.expectExit(exitBySignal)
	}
}

// checkLog checks the standard output and the standard error of firedrill.
func (r *markedRun) checkLog() {
	for line := range strings.Lines(r.log.String()) {
		if r.marker.isIn([]byte(line)) {
			r.t.Errorf("log: a line has the marked value: %s", line)
		}
	}
}
