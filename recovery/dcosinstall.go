package recovery

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
)

// DcosReinstall is what the document advises when a member fails to start while
// the package is first installed: uninstall, make sure that each agent is healthy
// and that there are no networking problems, and install again. There is no data
// to be kept. The package installs a new cluster under the names, URLs and token
// of the first one.
type DcosReinstall struct {
	Failed string // host whose member failed to start, and whose disk is to be repaired
}

// Steps returns the steps for 3 or more members. The document covers smaller clusters in a different scenario.
func (p DcosReinstall) Steps(hosts []string) ([]harness.Step, error) {
	if !slices.Contains(hosts, p.Failed) {
		return nil, fmt.Errorf("the host %s, on which the member failed to start, is not one of the hosts %v", p.Failed, hosts)
	}
	if len(hosts) < 3 {
		return nil, fmt.Errorf("the procedure requires at least 3 members, not %d", len(hosts))
	}
	from := DcosScenario("Scenario 1")
	first := harness.Hosts(hosts[0])
	steps := stopAndWipe(harness.Everyone, from, uninstalling)
	steps = append(steps,
		harness.Step{Name: "repair the disk of " + p.Failed, On: harness.Hosts(p.Failed), Do: repairDisk,
			Why: "simulates repairing the machine; the agent is unhealthy because the data directory cannot be created"},
		harness.Step{Name: "check that each agent is healthy", From: from, On: harness.Everyone, AtOnce: true, Do: diskIsHealthy},
		harness.Step{Name: "check that the agents reach each other", From: from, On: harness.Everyone, AtOnce: true, Await: true, Do: reaches(hosts),
			Why: "simulates the DC/OS health checks; etcd is not running, so a refused connection proves that the machine is reachable"},
		harness.Step{Name: "install etcd on every host", From: from, On: harness.Everyone,
			Do:  startWith("", "initial-cluster="+clusterOf(hosts), "initial-cluster-state=new"),
			Why: "simulates installing the package, which launches the tasks"},
		harness.Step{Name: "wait until every member is healthy", On: first, Await: true, Do: healthy(hosts...),
			Why: "simulates the package's deployment plan, which is complete when its tasks are ready"},
		harness.Step{Name: "point clients at the cluster", Do: harness.Announce{Hosts: hosts},
			Why: "simulates the service name, which resolves to every task"})
	return steps, nil
}

// dataParent is the directory that contains the task volumes on an agent.
var dataParent = path.Dir(harness.DataDir)

var (
	repairDisk = harness.Script(`ls -ld ` + dataParent + `
test -d ` + dataParent + ` || { rm -f ` + dataParent + ` && mkdir -p ` + dataParent + `; }`)

	// diskIsHealthy writes and reads a test file, and verifies that the data directory does not exist yet.
	diskIsHealthy = harness.Script(`f=` + dataParent + `/agent-check
echo written > $f && test "$(cat $f)" = written && rm $f || { echo "the disk takes no file in ` + dataParent + `"; exit 1; }
test ! -e ` + harness.DataDir + ` || { echo "` + harness.DataDir + ` is left from another installation"; exit 1; }`)
)

// reaches succeeds if the host can reach the client port of all other hosts, before etcd listens on it.
func reaches(hosts []string) harness.Script {
	urls := make([]string, len(hosts))
	for i, h := range hosts {
		urls[i] = `{{client "` + h + `"}}`
	}
	return harness.Script(`said=$({{etcdctl ` + quoted(hosts) + `}} --command-timeout=1s endpoint health 2>&1)
for url in ` + strings.Join(urls, " ") + `; do
  case "$said" in *"dial tcp ${url#*//}: connect: connection refused"*) echo "$url is reached" ;; *) echo "$url is not reached: $said"; exit 1 ;; esac
done`)
}
