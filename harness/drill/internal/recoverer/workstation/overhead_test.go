package workstation

import (
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/realstep"
)

// meteredScript feeds a trace as a shell does whose machine has another time than the drill.
type meteredScript struct {
	now   time.Duration
	trace *trace
}

func newMeteredScript() *meteredScript {
	s := &meteredScript{now: time.Second}
	o := &overhead{now: func() time.Duration { return s.now }}
	s.trace = &trace{out: io.Discard, seen: newSightings(), profile: newProfile(o.now), meter: traceMeter{overhead: o}}
	s.trace.profile.overhead = o
	return s
}

func epochRealtime(offset time.Duration) string {
	return fmt.Sprintf("%d,%06d", 1_800_000_000+offset/time.Second, offset%time.Second/time.Microsecond)
}

// run runs a command after a trap, which follows the last trap at once.
func (s *meteredScript) run(line int, command string, trap, took time.Duration) {
	began := epochRealtime(s.now)
	s.now += trap
	times := strings.Join([]string{began, began, began, epochRealtime(s.now)}, " ")
	fmt.Fprintln(s.trace, eventMark+strings.Join([]string{"command", "0", "100 " + times, fmt.Sprint("a.sh:", line), "", command}, separator))
	s.now += took
}

func TestTimeInTheTrapIsOverheadAndBelongsToNoLine(t *testing.T) {
	g := NewWithT(t)
	s := newMeteredScript()
	for range 5000 {
		s.run(1, "key=a", 2*time.Millisecond, 0)
	}
	s.run(2, "sleep 3", 0, 3*time.Second)
	s.trace.end(0, true)

	times, _ := s.trace.profile.times()
	g.Expect(times).To(HaveExactElements(harness.LineTime{Place: "a.sh:2", Command: "sleep 3", Took: 3 * time.Second}))
	g.Expect(s.trace.meter.overhead.recorded()).To(HaveExactElements(harness.Period{From: time.Second, To: 11 * time.Second}))
}

func TestAQuietCommandIsNoOverhead(t *testing.T) {
	s := newMeteredScript()
	s.trace.meter.start()
	s.now += time.Second
	fmt.Fprintln(s.trace, eventMark+strings.Join([]string{"command", "0", "100", "a.sh:1", "", "sleep 60"}, separator))
	s.now += time.Minute
	_, _ = s.trace.Write(make([]byte, 20_000))

	NewWithT(t).Expect(s.trace.meter.overhead.all()).To(HaveExactElements(
		harness.Period{From: time.Second, To: 2 * time.Second},
		harness.Period{From: 62*time.Second - 20_000*byteInRelay, To: 62 * time.Second},
	))
}

func TestOnlyTheWaitsAroundAnSSHCommandAreOverhead(t *testing.T) {
	now := time.Second
	o := &overhead{now: func() time.Duration { return now }}
	s, done := o.watchCall(realstep.Step{Kind: realstep.SSH}.Call(""), harness.Streams{In: strings.NewReader("{}"), Out: io.Discard})
	now += time.Second
	_, _ = io.WriteString(s.Out, "begin\n")
	now += time.Minute
	_, _ = io.ReadAll(s.In)
	now += time.Second
	done()

	NewWithT(t).Expect(o.all()).To(HaveExactElements(
		harness.Period{From: time.Second - programStart, To: 2 * time.Second},
		harness.Period{From: 62 * time.Second, To: 63 * time.Second},
	))
}

func TestTheScriptInFrontOfAProgramLogsItsTime(t *testing.T) {
	g := NewWithT(t)
	local := strings.NewReplacer("/dev/shm/firedrill-observed", "log").Replace
	log := inBash(t, "FIREDRILL_BY=a.sh ./env true; ./env true; "+local(printObserved), map[string]string{"env": local(embedded("observe"))})

	o := &overhead{now: func() time.Duration { return time.Hour }}
	o.addObserved(log)
	g.Expect(strings.Count(log, "\n")).To(Equal(2), log)
	g.Expect(o.all()).To(HaveLen(1))
}

func TestJoinedPeriodsKeepTheirLengthAndStayNearTheirTime(t *testing.T) {
	g := NewWithT(t)
	o := &overhead{}
	for at := time.Duration(0); at < 10*time.Second; at += time.Millisecond {
		o.add(at, at+time.Millisecond/2)
	}
	o.add(time.Minute, time.Minute+time.Second)

	got := o.recorded()
	g.Expect(len(got)).To(BeNumerically("<=", maxPeriods+1))
	g.Expect(lengthOf(got)).To(Equal(6 * time.Second))
	g.Expect(got[len(got)-1].From).To(Equal(time.Minute))
}

func TestBashReportsWhenItsTrapsRan(t *testing.T) {
	log := inBash(t, "FIREDRILL_BASTION=1 BASH_ENV=./trace.bash bash s.sh 251>&1", map[string]string{
		"s.sh": "set -u\ntrue\n", "trace.bash": embedded("trace.bash"), "notfound.bash": embedded("notfound.bash"),
	})
	var got []int
	for line := range strings.Lines(log) {
		_, times, _ := strings.Cut(strings.Split(line, separator)[3], " ")
		got = append(got, len(parseTimes(times)))
	}
	NewWithT(t).Expect(got).To(HaveExactElements(2, 4, 0))
}

func TestALoopOnAHostWaitsOnlyForCommandsThatWork(t *testing.T) {
	const rounds = 50
	script := fmt.Sprintf("set -e\nfor i in {1..%d}; do\n  key=$i\n  test $i -lt %[1]d\n  touch file\ndone\n", rounds)
	steps, tr := runScript(t, "bash", script)

	g := NewWithT(t)
	g.Expect(tr.awaited).To(HaveLen(3))
	g.Expect(tr.awaited).To(HaveEach(BeNumerically("<=", awaitedRuns+1)))
	g.Expect(tr.awaited).NotTo(HaveKey(ContainSubstring("touch")))
	g.Expect(steps).To(HaveLen(2*rounds), "every command is still a step")
	g.Expect(steps[len(steps)-1]).To(Equal("s.sh:4 test $i -lt 50=1"))
}

// The parts of a pipeline read their replies from one pipe, so each can get one that is meant for another.
func TestAReplyForAnotherCommandEndsNoWait(t *testing.T) {
	var reply strings.Builder
	other := newMeteredScript()
	other.trace.reply = &reply
	other.trace.begin = func(realstep.Step) func(*realstep.Result) { return func(*realstep.Result) {} }
	for range awaitedRuns + 1 {
		reply.Reset()
		other.run(1, "key=a", time.Millisecond, 0)
	}
	log := inBash(t, "BASH_ENV=./trace.bash bash s.sh 250<replies 251>&1", map[string]string{
		"s.sh": "for i in 1 2; do touch file; done\n", "replies": strings.Repeat(reply.String(), 4),
		"trace.bash": embedded("trace.bash"), "notfound.bash": embedded("notfound.bash"),
	})

	g := NewWithT(t)
	g.Expect(reply.String()).To(HavePrefix("n"))
	g.Expect(strings.Count(log, separator+separator+"touch file")).To(Equal(2), log)
}

func TestAScriptMayCloseTheDescriptorOfTheTrapsErrors(t *testing.T) {
	runScript(t, "bash", "set -e; exec 249>&-; echo one; echo two")
}
