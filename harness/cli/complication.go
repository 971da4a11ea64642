package cli

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/batch"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/option"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/usage"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// everyComplication is the value of --complication that runs one drill per complication.
const everyComplication = "all"

func complicationNames() (names []string) {
	for _, c := range harness.Complications() {
		names = append(names, string(c))
	}
	return names
}

// complicationFlag adds --complication, which accepts the complication names and the values in more.
func complicationFlag(c *cobra.Command, to *string, more ...string) {
	values := append(complicationNames(), more...)
	c.Flags().StringVar(to, "complication", "", "add a second problem to the disaster, by `name`: "+strings.Join(values, ", ")+
		". The recovery must then succeed, or stop without further damage")
	usage.Complete(c, "complication", values...)
}

func parseComplication(name string) (harness.Complication, error) {
	c := harness.Complication(name)
	if err := c.Validate(); err != nil {
		return "", hint.Add(fmt.Errorf("--complication: %w", err), "pass one of %s", strings.Join(complicationNames(), ", "))
	}
	return c, nil
}

// parseRequiredRecoveries returns the complications that the values of --require-recovery name.
func parseRequiredRecoveries(values []string) (required []harness.Complication, err error) {
	for _, value := range values {
		for name := range strings.SplitSeq(value, ",") {
			switch c := harness.Complication(strings.TrimSpace(name)); {
			case c == everyComplication:
				required = append(required, harness.Complications()...)
			case slices.Contains(harness.Complications(), c):
				required = append(required, c)
			default:
				return nil, hint.Add(fmt.Errorf("--require-recovery: unknown complication %q", name),
					"pass %s, or one of %s", everyComplication, strings.Join(complicationNames(), ", "))
			}
		}
	}
	return required, nil
}

// checkRequiredRecoveries refuses a value of --require-recovery that no drill would test. drilled are the requested complications.
func (o *runOptions) checkRequiredRecoveries(drilled []string) error {
	for _, name := range hostList(strings.Join(o.mustRecover, ",")) {
		isDrilled := slices.Contains(drilled, name) || slices.Contains(drilled, everyComplication) || (name == everyComplication && len(drilled) > 0)
		if !isDrilled {
			err := fmt.Errorf("--require-recovery %s has no effect, because no drill has that complication", name)
			return option.Refuse(hint.Add(err, "add --complication %s", name), "require-recovery")
		}
	}
	return nil
}

// checkRequiredArePossible refuses a complication that --require-recovery names, but that --complication all would skip.
func (a *app) checkRequiredArePossible(ctx context.Context, o *runOptions, j batch.Job) error {
	j.Options.Twice = false
	for _, name := range hostList(strings.Join(o.mustRecover, ",")) {
		if name == everyComplication {
			continue
		}
		j.Options.Complication = harness.Complication(name)
		if err := a.possible(ctx, o)(j); err != nil {
			return option.Refuse(err, "require-recovery")
		}
	}
	return nil
}

// possible returns a function that fails if the scenario or the runtime does not support a job's complication.
func (a *app) possible(ctx context.Context, o *runOptions) func(batch.Job) error {
	return func(j batch.Job) error {
		if err := a.validate(j.Scenario, j.Options); err != nil {
			return err
		}
		return o.hosts.Supports(ctx, j.Options.Complication.Needs())
	}
}
