package workstation

import (
	"fmt"
	"strings"
	"testing"
	"time"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness"
)

// timedScript feeds a profile as a traced script does.
type timedScript struct {
	now   time.Duration
	trace trace
}

func newTimedScript() *timedScript {
	s := &timedScript{}
	s.trace.profile = newProfile(func() time.Duration { return s.now })
	return s
}

// stackOf turns line numbers such as "9 24" into a call stack.
func stackOf(lines string) string {
	return "./a.sh:" + strings.ReplaceAll(lines, " ", newline+"./a.sh:")
}

func (s *timedScript) background(lines, text string) {
	s.trace.profile.addCommand(event{place: stackOf(lines), text: text})
}

func (s *timedScript) run(lines, text string, took time.Duration) {
	s.background(lines, text)
	s.trace.timeLine(event{place: stackOf(lines), text: text}, 0)
	s.now += took
}

func (s *timedScript) session(lines string) (end func()) {
	return s.trace.profile.enter(activity{stack: stackOf(lines), kind: sshSession})
}

func (s *timedScript) lines() (lines []string) {
	s.trace.timeLine(event{}, 0)
	times, _ := s.trace.profile.times()
	for _, l := range times {
		lines = append(lines, fmt.Sprint(l.Place, " ", l.Took, " ", l.Command))
	}
	return lines
}

func TestTimeOfAWrapperBelongsToItsCaller(t *testing.T) {
	const ssh = `ssh -p "$ssh_port" "$host" sudo -n "$(printf '%q ' "${@:2}")"`
	s := newTimedScript()
	s.run("54 40", `on "$host" dd of=snapshot.db < "$1"`, 0)
	s.background("40", `stage "$snapshot"`)
	s.run("230 54 40", ssh, 3*time.Second)
	s.run("89 40", `for host in "${hosts[@]}"`, 0)
	s.run("89 40", `on "$host" systemctl start etcd`, 0)
	s.run("230 89 40", ssh, 2*time.Second)
	s.run("90 40", `etcdutl snapshot status x.db`, time.Second)

	NewWithT(t).Expect(s.lines()).To(HaveExactElements(
		`a.sh:54 3s on "$host" dd of=snapshot.db < "$1"`,
		`a.sh:89 2s on "$host" systemctl start etcd`,
		`a.sh:90 1s etcdutl snapshot status x.db`,
	))
}

func TestParallelJobsAreTimedThroughNestedWrappers(t *testing.T) {
	const restore = "script \"$1\" <<'NODE'\netcdutl snapshot restore \"$@\"\nNODE"
	const ofSSH = "1 2 3 20+ 10+ 30+"
	s := newTimedScript()
	s.run("30", "in_parallel stage", 0)
	s.run("10 30", `"$@" "$host"`, 0)
	s.background("20 10 30", restore)
	s.background("3 20 10 30+", `on "$1" bash -eus "${@:2}"`)
	s.background("2 3 20 10+ 30+", `remote "$1" sudo -n timeout 600 flock /run/lock "${@:2}"`)
	s.background(ofSSH, `ssh "$@"`)
	s.run("11 30", `wait "$pid"`, time.Second)

	endFirst := s.session(ofSSH)
	s.now += time.Second
	endSecond := s.session(ofSSH)
	s.now += time.Second
	endFirst()
	s.now += time.Second
	endSecond()

	g := NewWithT(t)
	g.Expect(s.lines()).To(HaveExactElements("a.sh:30 1s in_parallel stage", "a.sh:20 3s "+restore))
	g.Expect(placeOf(stackOf(ofSSH))).To(Equal("a.sh:1, called from a.sh:2, called from a.sh:3"))
}

func TestAWrapperMayBuildItsCommandInAVariable(t *testing.T) {
	s := newTimedScript()
	s.run("20", `on "$host" systemctl stop etcd`, 0)
	s.run("2 20", `printf -v command '%q ' "${@:2}"`, 0)
	s.run("3 20", `ssh "${login[@]}" "${ssh_host[$host]}" "${seen[$host,sudo]:-} timeout $timeout $lock $command"`, time.Second)
	s.run("21", `start m1`, 0)
	s.run("6 21", `local host="$1"`, 0)
	s.run("7 21", `ssh "$host" systemctl start etcd`, time.Second)

	NewWithT(t).Expect(s.lines()).To(HaveExactElements(`a.sh:20 1s on "$host" systemctl stop etcd`, `a.sh:7 1s ssh "$host" systemctl start etcd`))
}

func TestAMessageDoesNotGetTheTimeOfASubshell(t *testing.T) {
	s := newTimedScript()
	s.run("20", `echo "Starting etcd."`, 0)
	s.background("21", `ssh m1 systemctl start etcd`)
	end := s.session("21")
	s.now += time.Second
	end()
	s.run("22", `echo "$(slow)"`, time.Second)
	s.run("23", `echo yes | slow`, time.Second)

	NewWithT(t).Expect(s.lines()).To(HaveExactElements(
		`a.sh:21 1s ssh m1 systemctl start etcd`,
		`a.sh:22 1s echo "$(slow)"`,
		`a.sh:23 1s echo yes | slow`,
	))
}

func TestAFunctionThatRunsItsArgumentCountsForItsCaller(t *testing.T) {
	s := newTimedScript()
	s.run("20", `each stop_etcd m1 m2`, 0)
	s.run("3 20", `"$1" "$host"`, time.Second)

	NewWithT(t).Expect(s.lines()).To(HaveExactElements(`a.sh:20 1s each stop_etcd m1 m2`))
}

func TestACallWithAHostIsNotAWrapper(t *testing.T) {
	g := NewWithT(t)
	g.Expect(passesArguments(event{text: `retry 60 has_quorum "$1"`, function: true})).To(BeFalse())
	g.Expect(passesArguments(event{text: `remote "$1" "$2"`, function: true})).To(BeTrue())
	g.Expect(passesArguments(event{text: `ssh "$host" "$1"`})).To(BeTrue())
}

func TestALongLoopKeepsItsTimeInFewPeriods(t *testing.T) {
	var periods []harness.Period
	for i := range time.Duration(1000) {
		periods = append(periods, harness.Period{From: 10 * i, To: 10*i + 3})
	}
	g := NewWithT(t)
	g.Expect(len(coarsen(periods))).To(BeNumerically("<=", maxPeriods))
	g.Expect(lengthOf(union(coarsen(periods)))).To(BeEquivalentTo(3000))
}

func TestSleepsThatPollAreNotFixed(t *testing.T) {
	const script = `sleep 30
for node in a b; do ssh $node 'systemctl stop etcd; sleep 5'; done
until etcdctl endpoint health; do sleep 1; done
for _ in 1 2 3; do etcdctl endpoint health && exit 0; sleep 2; done
ssh a 'while pidof etcd; do sleep 3; done'
for node in a b; do start $node || exit 1; sleep "$PAUSE"; done
on a "sleep 7; ls"
`
	NewWithT(t).Expect(sleepsIn(script, 1)).To(Equal(map[int]string{1: "sleep 30", 2: "sleep 5", 6: `sleep "$PAUSE"`, 7: "sleep 7"}))
}

func TestTimeInAStartersLibraryBelongsToTheScript(t *testing.T) {
	s := newTimedScript()
	s.trace.profile.library = map[string]bool{"a.sh:500": true, "a.sh:501": true}
	s.run("900", "main", 0)
	s.run("20 900", "stop_cluster", 0)
	s.run("500 20 900", "read -t 1", time.Second)
	s.run("501 20 900", "wait", time.Second)

	NewWithT(t).Expect(s.lines()).To(HaveExactElements("a.sh:20 2s stop_cluster"))
}
