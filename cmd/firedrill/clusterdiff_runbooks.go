package main

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/planfile"
	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/starter"
	"github.com/etcd-firedrill/firedrill/harness/hint"
	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
	"github.com/etcd-firedrill/firedrill/harness/words"
)

// starterFacts captures the name of a starter runbook's template, and the lines that describe the cluster.
var starterFacts = lazyregexp.New(`(?ms)^# Usage: (?:\S+=\S+ )?(\S+).*?^# Update these facts when the cluster changes\.\n(.*?)\n(?:timeout=|\n)`)

// startersByFile has the starter runbooks of a cluster, by the name of their template.
type startersByFile map[string]planfile.Runbook

func generateStarters(cluster string) (startersByFile, error) {
	draft, err := emptyDraft(cluster)
	if err != nil {
		return nil, err
	}
	all := startersByFile{}
	for _, disaster := range slices.Backward(starter.Disasters) { // the first disaster of a script wins
		runbook, err := starterFor(draft, disaster)
		if err == nil {
			all[runbook.File] = runbook
		} else if !errors.Is(err, starter.ErrNoFit) {
			return nil, err
		}
	}
	return all, nil
}

// runbookReview says what the user must do about the runbooks after a comparison.
type runbookReview struct {
	outdated []string // the files to regenerate
	text     string
}

// reviewRunbooks compares the plan's runbooks with the starters for the directory before and after an update. It changes no file.
func reviewRunbooks(o diffOptions, before, after startersByFile, isUpdated bool) (review runbookReview) {
	var steps, own []string
	for _, d := range firstDisasterOfEachRunbook(o.plan) {
		file := runbookFileOf(d)
		content, _ := os.ReadFile(file) // `firedrill test` reports an unreadable runbook
		script := strings.ReplaceAll(string(content), "\r\n", "\n")
		template, _ := factsOfStarter(script)
		wanted, isStarter := after[template]
		switch {
		case !isStarter && template != "":
			own = append(own, file+whyNoStarter(o.diff.Dir, d.Name))
		case !isStarter:
			own = append(own, file)
		case needsRegenerating(script, before[template].Script, wanted.Script):
			review.outdated = append(review.outdated, file)
			steps = append(steps, regenerateCommand(o.diff.Dir, file, wanted.Disaster, script == before[template].Script))
		}
	}
	if o.plan.Path == "" {
		for _, template := range slices.Sorted(maps.Keys(after)) {
			if wanted := after[template]; wanted.Script != before[template].Script {
				review.outdated = append(review.outdated, template)
				steps = append(steps, newRunbookLine(o.diff.Dir, template, wanted.Disaster)+"   # if you use this starter")
			}
		}
	}

	if len(steps) > 0 {
		review.text = "these runbooks do not match the directory; unless that is intended, regenerate and test them:\n  " + strings.Join(steps, "\n  ") + "\n\n"
	}
	if isUpdated && len(own) > 0 {
		review.text += "check these runbooks by hand, and then test them:\n  " + strings.Join(own, "\n  ") + "\n\n"
	}
	if isUpdated && review.text == "" && len(after) >= len(before) {
		review.text = "No starter runbook needs regenerating. Run your drills again.\n\n"
	}
	return review
}

func runbookFileOf(d planfile.Disaster) string { return filepath.Clean(d.Settings.Value("runbook")) }

func firstDisasterOfEachRunbook(plan planfile.Plan) (first []planfile.Disaster) {
	for _, d := range plan.Disasters {
		if !slices.ContainsFunc(first, func(other planfile.Disaster) bool { return runbookFileOf(other) == runbookFileOf(d) }) {
			first = append(first, d)
		}
	}
	return first
}

// whyNoStarter returns a remark on why a disaster's runbook cannot be regenerated, or "".
func whyNoStarter(cluster, disaster string) string {
	draft, err := emptyDraft(cluster)
	if err == nil {
		_, err = starterFor(draft, disaster)
	}
	if err == nil {
		return ""
	}
	reason, _ := hint.Cut(err.Error())
	return ": " + reason
}

func factsOfStarter(script string) (template string, facts []string) {
	match := starterFacts.FindStringSubmatch(script)
	if match == nil {
		return "", nil
	}
	return match[1], strings.Split(match[2], "\n")
}

// needsRegenerating reports whether the update has changed a script's starter, or the script lacks one of the cluster's facts.
// The second condition repeats the advice until the user has followed it.
func needsRegenerating(script, before, after string) bool {
	if before != after {
		return script != after
	}
	_, facts := factsOfStarter(after)
	lines := strings.Split(script, "\n")
	return slices.ContainsFunc(facts, func(fact string) bool { return !slices.Contains(lines, fact) })
}

// regenerateCommand returns a command line that keeps the old script, unless that is known to have no edits.
func regenerateCommand(cluster, file, disaster string, isUnedited bool) string {
	generate := newRunbookLine(cluster, file, disaster)
	if isUnedited {
		return "rm " + words.Quote(file) + " && " + generate
	}
	old := file + ".old"
	for exists(old) {
		old += ".old"
	}
	return fmt.Sprintf("mv %s %s && %s   # then copy your edits from the old file", words.Quote(file), words.Quote(old), generate)
}

func newRunbookLine(cluster, file, disaster string) string {
	return fmt.Sprintf("firedrill runbook new %s %s --cluster %s", disaster, words.Quote(file), words.Quote(cluster))
}
