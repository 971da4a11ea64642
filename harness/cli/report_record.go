package cli

import (
	"github.com/spf13/cobra"

	"github.com/etcd-firedrill/firedrill/harness/cli/internal/option"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/planfile"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/status"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/results"
	"github.com/etcd-firedrill/firedrill/reports/render"
)

func (a *app) recordCommand() *cobra.Command {
	var planFile, operator string
	c := &cobra.Command{
		Use:   "record LOCATION…",
		Short: "print one HTML report of many exercises, for auditors",
		Long: "Print one HTML report for auditors, with rehearsals, drills, game days and measured policies. It shows who did what and\n" +
			"when, which backup was fetched, how long it took, how much data was lost, and which findings are open. Missing\n" +
			"information is shown as \"not recorded\". The report is designed for printing.\n\n" +
			"With a plan, the report begins with the result of `firedrill status`. Without one, it cannot judge completeness.\n\n" +
			locationHelp + "\n" + artifactHelp,
		Example: `  # Record all stored exercises
  firedrill report record firedrill-runs rehearsal.json --operator ann >record.html`,
		Args: someResults,
		RunE: func(c *cobra.Command, args []string) error {
			judge, done := a.busyEvaluating()
			defer done()
			record, err := a.readRecord(c, judge, planFile, args)
			if err != nil {
				return err
			}
			record.Operator = operator
			record.Procedures = map[string]string{}
			for _, sc := range a.everyScenario() {
				record.Procedures[sc.Name] = sc.Source.String()
			}
			return render.RecordHTML(a.console.Out, record)
		},
	}
	c.Flags().StringVar(&operator, "operator", "", "show this `name` as the operator of each exercise whose report has none")
	addPlanFlag(c, &planFile, "compare the results with the plan in this `file` (default: "+planfile.Name+", if it exists)")
	return c
}

func (a *app) readRecord(c *cobra.Command, judge results.Judge, planFile string, locations []string) (render.Record, error) {
	plan, err := a.recordPlan(c, planFile)
	if err != nil {
		return render.Record{}, err
	}

	stored := a.collection(c, judge, locations)
	stored.SkipsDamaged = plan == nil // with a plan, an older pass could take the place of a skipped failure
	defer stored.Close()
	if err := stored.Open(c.Context()); err != nil {
		return render.Record{}, err
	}
	if len(stored.Runs) == 0 && plan == nil {
		return render.Record{}, results.ErrNone
	}

	s, err := status.Compute(c.Context(), plan, stored, a.today())
	if err != nil {
		return render.Record{}, err
	}
	return s.Record(c.Context(), version())
}

// recordPlan returns the plan of a record, or nil. An invalid plan is an error only if the command line names it.
func (a *app) recordPlan(c *cobra.Command, file string) (*status.Plan, error) {
	if !a.usesPlan(c, file, true) {
		return nil, nil
	}
	plan, err := a.statusPlan(file)
	if err != nil && a.sourceOf(c.Flags().Lookup("plan")) != option.Typed {
		a.console.WarnOnce("the record cannot judge completeness: " + err.Error())
		return nil, nil
	}
	return plan, err
}
