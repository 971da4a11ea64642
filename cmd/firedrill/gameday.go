package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/config"
	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/operations"
	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/outfile"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/harness/gameday"
	"github.com/etcd-firedrill/firedrill/harness/hint"
	"github.com/etcd-firedrill/firedrill/recovery"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/render"
)

// gameDayOrder is what the user asked `gameday` for: to hold one, or to report something to one
// that runs.
type gameDayOrder struct {
	order
	surprise     bool
	game         drill.GameDay
	listen       string
	noComparison bool
	flags        *pflag.FlagSet // as they were typed

	say operations.Message
}

// Flags that are left out of the commands that run the team's drill, or the comparison, again.
var (
	notOfGameDay    = []string{"surprise", "listen", "no-comparison"}
	notOfComparison = []string{"within", "quiet-least", "quiet-most", "faulty-network", "expect-members", "expect-cluster-id", "expect-loss"}
)

func (a *app) gameDayCommand() *cobra.Command {
	o := gameDayOrder{order: order{repeat: 1, parallel: 1}}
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
			if o.say.Given() {
				return a.client().Tell(c, o.say, args)
			}
			if !c.Flags().Changed("seed") {
				o.options.Seed = 1 + rand.Int64N(maxSeed)
			}
			o.flags, o.options.Version = c.Flags(), version()
			return a.holdGameDay(c.Context(), o, args)
		},
	}
	f := c.Flags()
	f.BoolVar(&o.surprise, "surprise", false, "let the seed choose the scenario, and show its name at the end")
	f.Int64Var(&o.options.Seed, "seed", 0, "repeat the plan of an earlier game day, by its seed `n`: the scenario of --surprise and the moment of the strike (default: random)")
	o.hosts.add(c)
	kubernetesFlags(f, &o.options)
	faultyDisksFlag(f, &o.options)
	f.BoolVar(&o.options.Faultable.Network, "faulty-network", true, "put etcd behind a relay, so that the facilitator can break the network")
	f.IntVar(&o.options.Members, "members", 0, "cluster of `n` members (default: the scenario's own)")
	f.DurationVar(&o.options.Within, "within", 0, "`time` that the team has after the strike, without pauses (default 30m)")
	f.DurationVar(&o.game.QuietLeast, "quiet-least", drill.QuietLeast, "shortest `time` before the strike")
	f.DurationVar(&o.game.QuietMost, "quiet-most", drill.QuietMost, "longest `time` before the strike")
	f.StringVar(&o.listen, "listen", "127.0.0.1:0", "serve the pages at this `address` (:8080 means loopback); elsewhere than on loopback the wall asks for a token too")
	f.StringVar(&o.options.Out, "out", "firedrill-runs", "write run directories into `dir`")
	f.BoolVar(&o.noComparison, "no-comparison", false, "do not run the documented procedure afterwards")
	a.console.AddFormatFlags(c)
	a.verboseFlag(c)
	addDrillFiles(f, &o.files)
	o.own.expectations(f, "")
	o.say.AddFlags(f)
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
func (a *app) holdGameDay(ctx context.Context, o gameDayOrder, args []string) (err error) {
	if least, most := o.game.QuietLeast, o.game.QuietMost; least < 0 || most < least {
		return hint.Add(fmt.Errorf("--quiet-least must be from 0 to --quiet-most (%v), got %v", most, least), "the strike comes between the two")
	}
	o.options.Faultable.Network = o.options.Faultable.Network && o.hosts.Supports(ctx, harness.Faultable{Network: true}) == nil
	sc, err := a.ofGameDay(o, args)
	if err != nil {
		return err
	}
	o.hosts.Upgrade = sc.TwoVersions
	team, own, err := o.jobs(sc)
	if err != nil {
		return err
	}
	// Both, even without a comparison: if the documented procedure cannot recover so many
	// members, the scenario is not meant for them.
	rt, err := a.ready(ctx, o.order, []job{team, own})
	if err != nil {
		return err
	}
	if err := gameday.CanListen(ctx, o.listen); err != nil {
		return fmt.Errorf("--listen %s: %w", o.listen, err)
	}
	live := &liveGameDay{parallelRunner: &parallelRunner{app: a, runtime: rt, parallel: 1}, ctx: ctx, listen: o.listen}
	attach := live.detach()
	defer func() { err = errors.Join(err, live.close(), attach()) }()
	return live.conduct(team, own, o.noComparison, o.files)
}

// comparisonFile lies beside the team's report.
const comparisonFile = "comparison.json"

// compare compares the team's drill with the documented procedure, if both have a report. The
// result is shown, and kept with the team's evidence.
func (l *liveGameDay) compare(outcomes []render.Outcome) error {
	if len(outcomes) < 2 || outcomes[1].Err != nil {
		return nil
	}
	c, err := reports.Compare(outcomes[0].Report, outcomes[1].Report)
	if err != nil {
		return err
	}
	outcomes[0].Comparison = &c
	kept := outfile.File{Name: "keep the comparison", Path: filepath.Join(outcomes[0].Report.Directory, comparisonFile)}
	if err := kept.Write(c.Encode); err != nil {
		return err
	}
	if !l.console.JSON() {
		l.console.Print("\n" + l.console.Style.Comparison(c))
	}
	return nil
}

// ofGameDay returns the scenario of a game day.
func (a *app) ofGameDay(o gameDayOrder, args []string) (harness.Scenario, error) {
	switch {
	case o.surprise == (len(args) > 0) || len(args) > 1:
		return harness.Scenario{}, hint.Add(errors.New("gameday takes either the name of one scenario, or --surprise"), "firedrill list shows the scenarios")
	case !o.surprise:
		return a.named(args[0])
	}
	fit := slices.DeleteFunc(a.scenarios(), func(sc harness.Scenario) bool {
		if has := o.options.Faultable; sc.AtBirth || isVerbatim(sc) || has.With(harness.NeededBy(sc.Break...)) != has {
			return true
		}
		team, own, err := o.jobs(sc)
		unsuited := func(j job) bool { return errors.Is(a.validate(j.scenario, j.options), drill.ErrUnsuited) }
		return err != nil || unsuited(team) || unsuited(own)
	})
	if len(fit) == 0 {
		return harness.Scenario{}, hint.Add(errors.New("no scenario fits these flags"), "firedrill gameday --help lists them")
	}
	return fit[rand.New(rand.NewPCG(uint64(o.options.Seed), 0x73757270)).IntN(len(fit))], nil
}

// surpriseBucket is the bucket of backups in a surprise: a scenario's own is named after its document.
const surpriseBucket = "etcd-backups"

// jobs returns the drill that the team recovers, and the one for comparison.
func (o gameDayOrder) jobs(sc harness.Scenario) (team, own job, err error) {
	own = job{scenario: sc, options: o.options}
	own.options.Within = 0 // the team's time is not the procedure's
	team = own
	team.options.Within = o.options.Within
	if o.flags != nil {
		own.options.Flags = config.Words(o.flags, slices.Concat(notRerun, notOfGameDay, notOfComparison)...)
		team.options.Flags = config.Words(o.flags, slices.Concat(notRerun, notOfGameDay)...)
	}
	if team.scenario, err = o.own.expected(sc); err != nil {
		return team, own, err
	}
	team.scenario = team.scenario.Changed(func(sc *harness.Scenario) {
		sc.Recover = recovery.Team{}
		if o.surprise && sc.Backups.Bucket != "" {
			sc.Backups.Bucket = surpriseBucket
		}
	})
	game := o.game
	game.Surprise, game.Book, game.Open = o.surprise, book(sc, o.options.Members), notOpen
	team.options.GameDay = &game
	return team, own, nil
}

// book returns the names of the documented steps, for a cluster of so many members.
func book(sc harness.Scenario, members int) []string {
	sc = sc.WithMembers(members)
	if sc.Recover == nil {
		return nil
	}
	steps, err := sc.Recover.Steps(sc.Given.Hosts())
	if err != nil {
		return nil // there are none for so many members, and the team may still recover
	}
	names := make([]string, len(steps))
	for i, step := range steps {
		names[i] = step.Name
	}
	return names
}
