package cli

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/spf13/cobra"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/console"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/outfile"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/planfile"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/status"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/results"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports"
)

// artifactHelp describes the archives that results.Collection reads.
const artifactHelp = "The artifact of a CI job works as it was downloaded: as a directory, or as a zip or tar.gz file."

func (a *app) statusCommand() *cobra.Command {
	var planFile string
	metrics := outfile.File{Name: "--prometheus"}
	c := &cobra.Command{
		Use:   "status [LOCATION…]",
		Short: "show whether your plan's recovery is proven today",
		Long: "Compare the stored results with your plan as it is now. READY needs recent evidence that the runbooks work, that there is\n" +
			"a backup, that a drill has restored one like it, that the restore is fast enough, and that the copy of your nodes is current.\n" +
			"The last line is the next command to type. This command starts nothing and connects to nothing. `firedrill help plan` has\n" +
			"the details.\n\n" +
			"A LOCATION is a directory of results, or a JSON file that firedrill wrote. The default is " + defaultRunsDir + ".\n" +
			artifactHelp + "\n\n" +
			"Exit codes: 0 ready, 1 a drill or a check has failed, 2 evidence is missing or outdated, 3 internal or usage error.",
		Example: `  # Could we recover today?
  firedrill status

  # Include the results of the CI job, and write metrics
  firedrill status firedrill-runs evidence.zip --prometheus status.prom`,
		RunE: func(c *cobra.Command, args []string) error {
			if i := slices.IndexFunc(args, harness.InS3); i >= 0 {
				return hint.Add(fmt.Errorf("status connects to nothing, so it cannot read %s", args[i]), "download the results, and pass their directory")
			}
			if err := metrics.Check(); err != nil {
				return err
			}
			s, err := a.computeStatus(c, planFile, args, defaultRunsDir)
			if err != nil { // the metrics of an earlier pass must not stay
				unknown := &status.Status{Plan: planFile, Time: time.Now()}
				return errors.Join(err, metrics.Write(unknown.WriteMetrics))
			}
			if a.console.JSON() {
				s.AddRunbookChecksums(c.Context())
			}
			a.code = codeOf(s.Verdict)
			return errors.Join(a.console.Result(s.Text(a.console.Style), console.Line(s)), metrics.Write(s.WriteMetrics))
		},
	}
	c.Flags().StringVar(&planFile, "plan", planfile.Name, "read the plan from this `file`")
	c.Flags().StringVar(&metrics.Path, "prometheus", "", "write metrics to this `file`, for the textfile collector of Prometheus's node exporter")
	a.console.AddFormatFlags(c)
	return c
}

// computeStatus reads the results at the locations, or else in defaultDir, which need not exist.
func (a *app) computeStatus(c *cobra.Command, planFile string, locations []string, defaultDir string) (*status.Status, error) {
	judge, done := a.busyEvaluating()
	defer done()
	plan, err := a.statusPlan(planFile)
	if err != nil {
		return nil, err
	}

	isDefault := len(locations) == 0
	if isDefault && exists(defaultDir) {
		locations = []string{defaultDir}
	} else if len(locations) > 1 && !exists(defaultDir) { // a new clone has only the results of others
		locations = slices.DeleteFunc(locations, func(location string) bool { return filepath.Clean(location) == defaultDir })
	}
	stored := a.collection(c, judge, locations)
	stored.MayBeEmpty = isDefault
	defer stored.Close()
	if err := stored.Open(c.Context()); err != nil {
		return nil, err
	}
	return status.Compute(c.Context(), plan, stored, a.today())
}

// collectorBallast makes Go's garbage collector run less often, which saves a third of the time of an evaluation. Unlike a higher
// GOGC, it adds no more memory for a large operation log than for a small one. It is allocated once and stays, because only new
// pages need no clearing.
var collectorBallast = sync.OnceValue(func() []byte { return make([]byte, 64<<20) })

// busyEvaluating shows the progress of a slow command until done is called. It counts the calls of judge.
func (a *app) busyEvaluating() (judge results.Judge, done func()) {
	var evaluated atomic.Int64
	collectorBallast()
	judge = func(dir string) (reports.Report, error) {
		defer evaluated.Add(1)
		return a.rejudge(dir)
	}
	return judge, a.console.Busy(func() string {
		if n := evaluated.Load(); n > 0 {
			return "evaluating the evidence: " + words.Count(n, "drill") + " so far"
		}
		return "reading the plan's files and the results"
	})
}

func (a *app) collection(c *cobra.Command, judge results.Judge, locations []string) *results.Collection {
	return &results.Collection{Locations: locations, Judge: judge, Stdin: c.InOrStdin(), Warn: a.console.WarnOnce}
}

func (a *app) today() time.Time {
	if a.clock != nil {
		return a.clock()
	}
	return time.Now()
}
