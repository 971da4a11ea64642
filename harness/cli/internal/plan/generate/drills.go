package generate

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/batch"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/option"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/planfile"
	"github.com/etcd-firedrill/firedrill/harness/drill"
)

// PlannedReplacements are the kinds of replacement in a new plan. Each starter runbook also supports a prepared machine.
var PlannedReplacements = map[string][]harness.Replacement{
	"quorum-lost": {harness.ReplacementPrepared, harness.ReplacementBooted, harness.ReplacementNone},
	"member-lost": {harness.ReplacementBooted, harness.ReplacementNew},
}

// PlannedVictims has the disasters that get only one choice of victims, so that a new plan stays short. The plan has the
// user's names of these hosts. Each value names the host that the drill's title names.
var PlannedVictims = map[string]string{"quorum-lost": option.AllButPrefix + "m2", "member-corrupt": "m2", "member-unstartable": "m3"}

// chooseDrills sets the victim and the replacements with which a new plan tests a runbook.
func (g Generator) chooseDrills(draft planfile.Draft, runbook *planfile.Runbook) error {
	if draft.Replacement == "" {
		for _, kind := range PlannedReplacements[runbook.Disaster] {
			if kind == harness.ReplacementBooted && runbook.Disaster == "quorum-lost" && runbook.RejoinsAtBoot {
				const reason = "with initial-cluster-state=existing, an empty member rejoins a survivor before a runbook can act"
				runbook.Refused = append(runbook.Refused, planfile.Refusal{Replacement: kind, Reason: reason})
			} else if kind == harness.ReplacementNone && runbook.NeedsEveryMember {
				const reason = "a lost member runs Patroni, so the runbook stops until --without names it"
				runbook.Refused = append(runbook.Refused, planfile.Refusal{Replacement: kind, Reason: reason})
			} else {
				runbook.Replacements = append(runbook.Replacements, kind)
			}
		}
	}

	if runbook.Disaster == "member-lost" && draft.StarterFiles[planfile.Installer] != "" {
		if draft.Replacement == "" {
			runbook.Replacements = append(runbook.Replacements, harness.ReplacementEmpty)
		}
		runbook.Input = append(runbook.Input, "yes") // asked only before an empty machine gets the files of its archive
	}

	victim, hasOneVictim := PlannedVictims[runbook.Disaster]
	if !hasOneVictim {
		return nil
	}
	sc, err := g.Scenario(runbook.Disaster)
	if err != nil {
		return err
	}
	choices, hostnames, err := drill.VictimChoices(sc, g.options(draft))
	if err == nil && len(choices) > 1 { // omitRefused reports the error
		runbook.Victim = WithHostname(victim, hostnames)
	}
	return nil
}

// WithHostname returns a value of PlannedVictims with the user's name of its host, or "" if the cluster lacks that host.
func WithHostname(victim string, hostnames map[string]string) string {
	host := strings.TrimPrefix(victim, option.AllButPrefix)
	if hostnames[host] == "" {
		return ""
	}
	return strings.TrimSuffix(victim, host) + hostnames[host]
}

// omitRefused removes the replacements and the disasters that a drill would refuse for the cluster, and returns a warning for each.
func (g Generator) omitRefused(draft *planfile.Draft) (warnings []string, err error) {
	dir, err := os.MkdirTemp("", "firedrill-starter-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)

	// These refusals do not depend on the script's text, which each validation would analyze again.
	path := filepath.Join(dir, "empty.sh")
	if err := os.WriteFile(path, []byte("#!/bin/bash\ntrue\n"), 0o700); err != nil {
		return nil, err
	}

	var kept []planfile.Runbook
	var omitted []planfile.Omission
	for _, runbook := range draft.Runbooks {
		disaster := StarterDisaster(runbook.Disaster, path, runbook.Runbook)

		var accepted []harness.Replacement
		for _, kind := range runbook.Replacements {
			if reason := g.whyRefused(*draft, disaster, kind); reason != "" {
				runbook.Refused = append(runbook.Refused, planfile.Refusal{Replacement: kind, Reason: reason})
			} else {
				accepted = append(accepted, kind)
			}
		}
		runbook.Replacements = accepted

		if len(accepted) == 0 { // the cluster's default applies
			if reason := g.whyRefused(*draft, disaster, ""); reason != "" {
				omitted = append(omitted, planfile.Omission{Disaster: runbook.Disaster, Reason: reason})
				warnings = append(warnings, runbook.Disaster+" cannot be drilled: "+reason)
				continue
			}
		}
		for _, refused := range runbook.Refused {
			warnings = append(warnings, fmt.Sprintf("the plan does not test %s with the replacement %q: %s", runbook.Disaster, refused.Replacement, refused.Reason))
		}
		runbook.LosesBackupJob = g.losesBackupJob(*draft, runbook, disaster)
		kept = append(kept, runbook)
	}

	if len(kept) == 0 && len(omitted) > 0 { // the user must correct the cluster, and then needs the whole plan
		return []string{"no drill can run yet: " + omitted[0].Reason}, nil
	}
	draft.Runbooks = kept
	draft.Omitted = append(draft.Omitted, omitted...)
	return warnings, nil
}

// whyRefused returns why a drill refuses a disaster with a replacement, or "". It tries all victims, because --victim and a game
// day may choose any. It ignores problems of this machine, because the plan may run on another.
func (g Generator) whyRefused(draft planfile.Draft, disaster planfile.Disaster, kind harness.Replacement) string {
	options := g.options(draft)
	options.Replacement = kind
	jobs, err := g.Jobs(disaster, options, []string{option.EachVictim})
	for _, j := range jobs {
		if err = g.Validate(j.Scenario, j.Options); err != nil {
			break
		}
	}
	if errors.Is(err, drill.ErrUnsuited) {
		return drill.WhyUnsuited(err)
	}
	return ""
}

// losesBackupJob reports whether a drill of a runbook, with any victim, ends without the hosts of the backup job.
func (g Generator) losesBackupJob(draft planfile.Draft, runbook planfile.Runbook, disaster planfile.Disaster) bool {
	if !draft.HasBackupJob || !draft.HostsStayAway(runbook) {
		return false
	}
	options := g.options(draft)
	options.Replacement = harness.ReplacementNone
	jobs, _ := g.Jobs(disaster, options, []string{option.EachVictim}) // a refused drill has no hazards
	return slices.ContainsFunc(jobs, func(j batch.Job) bool {
		checks, _ := drill.Checks(j.Scenario, j.Options)
		return slices.Contains(checks.Hazards, check.BackupJobRemains{}.Name())
	})
}
