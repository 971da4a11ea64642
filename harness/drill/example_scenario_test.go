package drill_test

import (
	"context"
	"fmt"
	"log"
	"os"
	"time"

	"github.com/etcd-firedrill/firedrill/fixtures/embedded"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/harness/fault"
	"github.com/etcd-firedrill/firedrill/harness/process"
)

// powerOn is the procedure: a list of steps.
type powerOn struct{}

func (powerOn) Steps([]string) ([]harness.Step, error) {
	return []harness.Step{
		{Name: "power the host on", On: harness.Hosts("m3"), Do: harness.PowerOn{}},
		{Name: "wait until etcd is healthy", On: harness.Hosts("m3"), Await: true,
			Do: harness.Script(`{{etcdctl "m3"}} endpoint health`)},
	}, nil
}

// This program runs a custom scenario: a host loses power, and the procedure powers it on.
// Build it with CGO_ENABLED=0, because it also runs on the hosts.
func Example_customScenario() {
	// On a host, this program is the agent and etcd.
	if embedded.Main(os.Args) || process.Main(os.Args) {
		return
	}
	runtime, err := process.New(process.Options{})
	if err != nil {
		log.Fatal(err)
	}
	report, err := drill.Run(context.Background(), runtime, harness.Scenario{
		Name:     "reboot",
		Summary:  "a host is off for a while",
		Given:    harness.ClusterSpec{Members: 3},
		Under:    harness.KubernetesTraffic,
		Break:    []harness.Fault{fault.PowerOff{Who: harness.Hosts("m3")}},
		Premises: []harness.Check{check.HostsWereOff{Who: harness.Hosts("m3")}},
		Recover:  powerOn{},
		Promises: []harness.Check{check.ProcedureCompleted{}, check.NothingLost{}, check.MembersAre{Who: harness.Everyone}},
		Within:   time.Minute,
	}, drill.Options{Progress: func(e harness.Event) { fmt.Println(e.At, e.Host, e.Text) }})
	if err != nil {
		log.Fatal(err) // firedrill itself failed, which says nothing about etcd
	}
	for _, f := range report.Findings {
		fmt.Println(f.Verdict.Word(), f.Check, f.Detail)
	}
	fmt.Println("verdict:", report.Verdict.Word())
}
