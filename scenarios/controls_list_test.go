package scenarios

import (
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
)

// Control is a drill that must not pass, because its procedure has a mistake or its evidence was altered. It names the check that
// must detect the problem.
type Control struct {
	Name     string
	Summary  string // what went wrong
	Scenario harness.Scenario
	// Doctor alters the evidence of a correct drill of Scenario. If it is nil, the mistake is in the scenario itself.
	Doctor Doctor
	// Catches names the check that must report Violated, or Inconclusive if Premise is set.
	Catches string
	Premise bool
	// Says is text that the finding must contain, to rule out a failure for another reason. For example, it names the step at which
	// the procedure must fail.
	Says string
	// Containers also runs the control on the container runtime.
	Containers bool
}

// Controls returns every control, sabotaged procedures first.
func Controls() []Control {
	return slices.Concat(
		carelessRestores(), carelessNewClusters(), carelessReplacements(), carelessInstall(), carelessDcos(), carelessLearners(),
		carelessSurvivors(), carelessRancher(), carelessRke(), carelessTalos(), carelessPartitions(), carelessPowerCuts(),
		carelessQuotas(), carelessCorruptions(), carelessSlowDisks(), carelessCleanUps(), carelessK3s(), carelessOpenShift(), carelessAccess(),
		carelessSettings(), carelessRenewals(), carelessMoves(), carelessDeletions(), falseQuotaAlarms(), doctored())
}
