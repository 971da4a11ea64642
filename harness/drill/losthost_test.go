package drill_test

import (
	"strings"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/harness/fault"
)

// Whatever a runbook asks of a host that is gone, or off, is refused and not
// waited for; it says why, and what can be done.
func TestCommandsToALostHostAreRefused(t *testing.T) {
	t.Parallel()
	s := byHand(t, `
ask() {
	firedrill host "$@" 2>&1
	echo "$1 $2: exit $?"
}
for host in m2 m3; do
	ask exec "$host" -- true
	ask start "$host"
	ask stop "$host"
	ask logs "$host"
	ask get "$host" /etc/hosts
	ask put "$host" /root/x 0600 </dev/null
done
ask on m3
ask off m3
ask reboot m3
ask exec m9 -- true
ask exec m1 -- false
ask status m2
`)
	s.Given.Members = 3
	s.Break = []harness.Fault{fault.LoseHost{Who: harness.Hosts("m3")}, fault.PowerOff{Who: harness.Hosts("m2")}}
	s.Promises = []harness.Check{check.ProcedureCompleted{}}
	r := newRig(t)
	report, err := r.run(t.Context(), t, s, drill.Options{Patience: time.Second})
	if err != nil {
		t.Fatal(err)
	}
	if f := findingOf(t, report, "procedure-completed"); f.Verdict != harness.Held {
		t.Errorf("got %+v, want the verdict held", f)
	}
	transcript := read(t, r.latest(t), "transcript.txt")
	for _, verb := range []string{"exec", "start", "stop", "logs", "get", "put"} {
		says(t, transcript, verb+" m2: exit 1\n", verb+" m3: exit 1\n")
	}
	for _, verb := range []string{"on", "off", "reboot"} {
		says(t, transcript, verb+" m3: exit 1\n")
	}
	says(t, transcript, "exec m9: exit 1\n", "exec m1: exit 1\n", "status m2: exit 0\n",
		"restore.sh: firedrill: m3: "+harness.ErrHostGone.Error(), "restore.sh: hint: run firedrill host new m3 to create an empty host with that name",
		harness.ErrHostOff.Error(), "there is no host m9")
	for _, step := range r.evidence(t).Steps {
		// A wait for the host would add its own timeout to the error.
		got, _, _ := strings.Cut(step.Error, "\nhint: ")
		if want := "m3: " + harness.ErrHostGone.Error(); step.Host == "m3" && got != want {
			t.Errorf("%s: got %q, want %q", step.Command, got, want)
		}
	}
}
