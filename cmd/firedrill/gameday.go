package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/batch"
	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/config"
	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/gamedayrun"
	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/operations"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/harness/gameday"
	"github.com/etcd-firedrill/firedrill/harness/hint"
	"github.com/etcd-firedrill/firedrill/recovery"
)

// gameDayOptions are the flags of gameday, which holds a game day or sends a message to one.
type gameDayOptions struct {
	drillFlags
	surprise     bool
	game         drill.GameDay
	listen       string
	noComparison bool
	flags        *pflag.FlagSet
	message      operations.Message
}

// Flags that are left out of the commands that run the team's drill, or the comparison, again.
var (
	notOfGameDay    = []string{"surprise", "listen", "no-comparison"}
	notOfComparison = []string{"within", "quiet-least", "quiet-most", "faulty-network", "expect-members", "expect-cluster-id", "expect-loss"}
)

func (a *app) gameDayCommand() *cobra.Command {
	var o gameDayOptions
	c := &cobra.Command{
		Use:   "gameday SCENARIO | --surprise | --notice | --done | --leave-it | --resume | --stop REASON",
		Short: "hold a game day: your team recovers a broken cluster by hand",
		Long: "Hold a game day: your team recovers a broken cluster by hand.\n\n" +
			"The cluster runs under traffic, and breaks at a random moment. Each member of the team types\n" +
			"`firedrill shell --name NAME` in their own terminal. One page, the wall, is for everybody; another is for the\n" +
			"facilitator. Afterwards the cluster is checked as after any drill, and the same scenario runs once more by its\n" +
			"documented procedure, for comparison.\n\n" +
			"With --surprise the seed chooses the scenario, and its name is shown at the end. " +
			a.leftOut() +
			"\n\n" +
			"During a game day:\n" +
			"  gameday --notice       we have seen that something is wrong\n" +
			"  gameday --done         we have recovered the cluster\n" +
			"  gameday --leave-it     we leave it as it is: there is nothing to recover, or it must not be touched\n" +
			"  gameday --resume       continue after a pause, which ends by itself after half an hour\n" +
			"  gameday --stop REASON  end it before the team is done\n\n" +
			"The game day continues if this terminal closes. Ctrl-C, or SIGTERM, does what --stop does, but skips the\n" +
			"comparison. A second Ctrl-C tears the cluster down at once, and there is no report.\n\n" +
			"The report is after-action.html, and after-action.md, in the run directory.\n\n" +
			"Exit codes: 0 every promise held, 1 one was violated or the team did not complete, 2 inconclusive, 3 firedrill\n" +
			"broke, was interrupted or was misused.",
		ValidArgsFunction: a.completeNames,
		RunE: func(c *cobra.Command, args []string) error {
			if o.message.Given() {
				return a.client().Tell(c, o.message, args)
			}
			o.flags = c.Flags()
			o.complete(o.flags)
			return a.holdGameDay(c.Context(), o, args)
		},
	}
	f := c.Flags()
	f.BoolVar(&o.surprise, "surprise", false, "let the seed choose the scenario, and show its name at the end")
	f.Int64Var(&o.drill.Seed, "seed", 0, "repeat the plan of an earlier game day, by its seed `n`: the scenario of --surprise and the moment of the strike (default: random)")
	o.hosts.add(c)
	o.addCluster(f)
	f.BoolVar(&o.drill.Faultable.Network, "faulty-network", true, "put etcd behind a relay, so that the facilitator can break the network")
	f.DurationVar(&o.drill.Within, "within", 0, "`time` that the team has after the strike, without pauses (default 30m)")
	f.DurationVar(&o.game.QuietLeast, "quiet-least", drill.QuietLeast, "shortest `time` before the strike")
	f.DurationVar(&o.game.QuietMost, "quiet-most", drill.QuietMost, "longest `time` before the strike")
	f.StringVar(&o.listen, "listen", "127.0.0.1:0", "serve the pages at this `address` (:8080 means loopback); elsewhere than on loopback the wall asks for a token too")
	f.BoolVar(&o.noComparison, "no-comparison", false, "do not run the documented procedure afterwards")
	a.addOutputFlags(c, &o.drillFlags)
	o.runbook.expectations(f, "")
	o.message.AddFlags(f)
	return c
}

// leftOut says which scenarios --surprise never chooses, and why.
func (a *app) leftOut() string {
	var verbatim, atBirth []string
	for _, sc := range a.scenarios() {
		switch {
		case sc.AtBirth:
			atBirth = append(atBirth, sc.Name)
		case isVerbatim(sc):
			verbatim = append(verbatim, sc.Name)
		}
	}
	return fmt.Sprintf("It never chooses\n%s,\nwhich breaks while the cluster is first created, or\n%s,\n"+
		"which breaks in the same way as another scenario. It chooses power cuts and slow disks only with --faulty-disks.", strings.Join(atBirth, ", "), strings.Join(verbatim, ", "))
}

// isVerbatim reports a variant that differs from its scenario only in the procedure.
func isVerbatim(sc harness.Scenario) bool { return strings.HasSuffix(sc.Name, "-verbatim") }

// holdGameDay holds a game day, or refuses before anything is started.
func (a *app) holdGameDay(ctx context.Context, o gameDayOptions, args []string) error {
	if least, most := o.game.QuietLeast, o.game.QuietMost; least < 0 || most < least {
		return hint.Add(fmt.Errorf("--quiet-least must be from 0 to --quiet-most (%v), got %v", most, least), "the strike comes between the two")
	}
	o.drill.Faultable.Network = o.drill.Faultable.Network && o.hosts.Supports(ctx, harness.Faultable{Network: true}) == nil
	sc, err := a.gameDayScenario(o, args)
	if err != nil {
		return err
	}
	team, documented, err := o.jobs(sc)
	if err != nil {
		return err
	}
	// Both, even without a comparison: if the documented procedure cannot recover so many
	// members, the scenario is not meant for them.
	runner, err := a.newRunner(ctx, &o.drillFlags, []batch.Job{team, documented})
	if err != nil {
		return err
	}
	if err := gameday.CanListen(ctx, o.listen); err != nil {
		return fmt.Errorf("--listen %s: %w", o.listen, err)
	}
	g := gamedayrun.GameDay{
		Runner: runner, Signals: a.signals, NoComparison: o.noComparison,
		Serve: func(e gameday.Exercise) (gamedayrun.Pages, error) { return a.pages(ctx, o.listen, e) },
	}
	outcomes, err := g.Conduct(ctx, team, documented)
	if len(outcomes) == 0 {
		a.code = exitBroke
	} else {
		a.judge(outcomes[:1])
	}
	return errors.Join(err, a.writeDrillFiles(o.files, outcomes))
}

// gameDayScenario returns the scenario of a game day.
func (a *app) gameDayScenario(o gameDayOptions, args []string) (harness.Scenario, error) {
	switch {
	case o.surprise == (len(args) > 0) || len(args) > 1:
		return harness.Scenario{}, hint.Add(errors.New("gameday takes either the name of one scenario, or --surprise"), "firedrill list shows the scenarios")
	case !o.surprise:
		return a.named(args[0])
	}
	fit := slices.DeleteFunc(a.scenarios(), func(sc harness.Scenario) bool {
		if has := o.drill.Faultable; sc.AtBirth || isVerbatim(sc) || has.With(harness.NeededBy(sc.Break...)) != has {
			return true
		}
		team, documented, err := o.jobs(sc)
		unsuited := func(j batch.Job) bool { return errors.Is(a.validate(j.Scenario, j.Options), drill.ErrUnsuited) }
		return err != nil || unsuited(team) || unsuited(documented)
	})
	if len(fit) == 0 {
		return harness.Scenario{}, hint.Add(errors.New("no scenario fits these flags"), "firedrill gameday --help lists them")
	}
	return fit[rand.New(rand.NewPCG(uint64(o.drill.Seed), 0x73757270)).IntN(len(fit))], nil
}

// surpriseBucket is the bucket of backups in a surprise: a scenario's own is named after its document.
const surpriseBucket = "etcd-backups"

// jobs returns the drill that the team recovers, and the one for comparison.
func (o gameDayOptions) jobs(sc harness.Scenario) (team, documented batch.Job, err error) {
	team, documented = batch.Job{Options: o.drill}, batch.Job{Scenario: sc, Options: o.drill}
	team.Options.Flags = config.Words(o.flags, slices.Concat(notRerun, notOfGameDay)...)
	documented.Options.Flags = config.Words(o.flags, slices.Concat(notRerun, notOfGameDay, notOfComparison)...)
	documented.Options.Within = 0 // the team's time is not the procedure's
	if team.Scenario, err = o.runbook.expected(sc); err != nil {
		return team, documented, err
	}
	team.Scenario = team.Scenario.Changed(func(sc *harness.Scenario) {
		sc.Recover = recovery.Team{}
		if o.surprise && sc.Backups.Bucket != "" {
			sc.Backups.Bucket = surpriseBucket
		}
	})
	game := o.game
	game.Surprise = o.surprise
	game.Book, _ = stepNames(sc.WithMembers(o.drill.Members)) // a team may recover without documented steps
	// Validation needs an Open, and Conduct replaces it.
	game.Open = func(context.Context, gameday.Exercise, string) error {
		return errors.New("the game day is not conducted")
	}
	team.Options.GameDay = &game
	return team, documented, nil
}
