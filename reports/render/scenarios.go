package render

import (
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
	"github.com/etcd-firedrill/firedrill/reports/render/internal/sections"
)

// List returns each scenario with its summary and, in brackets, its document.
func (s Style) List(all []harness.Scenario) string {
	name := 0
	for _, sc := range all {
		name = max(name, len(sc.Name))
	}
	var b strings.Builder
	for _, sc := range all {
		text := sc.Summary
		if sc.Source.Document != "" {
			text += " (" + sc.Source.Document + ")"
		}
		b.WriteString(s.hang(s.paint(bold, sc.Name), name+2, text))
	}
	return b.String()
}

// WideList returns the catalogue as a table, with one line for each scenario.
func (s Style) WideList(all []harness.Scenario) string {
	t := sections.NumberTable("", "NAME", "MEMBERS", "DEADLINE")
	for _, name := range []string{"LABELS", "DOCUMENT", "SUMMARY"} {
		t.Columns = append(t.Columns, sections.Column{Name: name, Kind: sections.WordCell})
	}
	for _, sc := range all {
		deadline := ""
		if sc.Within > 0 {
			deadline = sections.Limit(sc.Within)
		}
		t.AddRow(sc.Name, strconv.Itoa(sc.Given.Members), deadline, strings.Join(sc.Labels, ","), sc.Source.Document, sc.Summary)
	}
	s.Width = 0 // as in kubectl, lines may be longer than the terminal
	return s.table(t, 0)
}

// Entry is a scenario as `list --json` prints it.
type Entry struct {
	Name          string         `json:"name"`
	Summary       string         `json:"summary"`
	Source        harness.Source `json:"source"`
	Labels        []string       `json:"labels"`
	VariantOf     string         `json:"variant_of,omitempty"`
	Members       int            `json:"members"`
	FixedBecause  string         `json:"members_fixed_because,omitempty"`
	WithinMS      int64          `json:"within_ms,omitempty"`
	NeedsRecovery bool           `json:"needs_recovery,omitempty"` // it runs only with a runbook or a team
	Premises      []string       `json:"premises"`
	Promises      []string       `json:"promises"`
	Hazards       []string       `json:"hazards"`
	Notes         []string       `json:"notes,omitempty"`
}

// ListJSON writes the catalogue as a JSON array of Entry.
func ListJSON(w io.Writer, all []harness.Scenario) error {
	e := reports.NewEncoder(w)
	e.SetIndent("", "  ")
	if err := e.Encode(lists.Map(all, entryOf)); err != nil {
		return fmt.Errorf("write the catalogue: %w", err)
	}
	return nil
}

func checkNames(checks []harness.Check) []string { return lists.Map(checks, harness.Check.Name) }

// Explained is a scenario as `explain -o json` prints it.
type Explained struct {
	Entry
	Break []string        `json:"break"`
	Steps []ExplainedStep `json:"steps"` // empty: nobody does anything
}

// ExplainedStep is a step of the recovery. Commands are as Explain shows them.
type ExplainedStep struct {
	Name     string         `json:"name"`
	From     harness.Source `json:"from"`
	Commands []HostsCommand `json:"commands"`
	Skipped  bool           `json:"skipped,omitempty"` // it is not done
}

// HostsCommand is a command with its hosts. Without hosts it runs on the operator's machine.
type HostsCommand struct {
	Hosts   []string `json:"hosts"`
	Command string   `json:"command"`
}

// ExplainJSON writes a scenario with the steps of its recovery as a line of JSON.
func ExplainJSON(w io.Writer, sc harness.Scenario) error {
	e := Explained{Entry: entryOf(sc), Break: lists.Map(sc.Break, harness.Fault.String), Steps: []ExplainedStep{}}
	err := eachStep(sc, func(step harness.Step, hosts []string) error {
		all, err := commands(step, hosts, sc.Given.TLS)
		shown := ExplainedStep{Name: step.Name, From: step.From, Commands: []HostsCommand{}, Skipped: step.Skipped}
		for _, c := range all {
			c.hosts = slices.DeleteFunc(c.hosts, func(name string) bool { return name == "" })
			shown.Commands = append(shown.Commands, HostsCommand{Hosts: c.hosts, Command: c.text})
		}
		e.Steps = append(e.Steps, shown)
		return err
	})
	if err != nil {
		return fmt.Errorf("explain %s: %w", sc.Name, err)
	}
	return reports.NewEncoder(w).Encode(e)
}

// eachStep calls do with each step of the recovery, and the hosts that there are by then.
func eachStep(sc harness.Scenario, do func(step harness.Step, hosts []string) error) error {
	if sc.Recover == nil {
		return nil
	}
	hosts := sc.Given.Hosts()
	steps, err := sc.Recover.Steps(hosts)
	for i := 0; i < len(steps) && err == nil; i++ {
		err = do(steps[i], hosts)
		if ordered, ok := steps[i].Do.(harness.NewHosts); ok {
			hosts = slices.Compact(slices.Sorted(slices.Values(append(hosts, ordered.Names...))))
		}
	}
	return err
}

func entryOf(sc harness.Scenario) Entry {
	hazards, notes := harness.SplitNotes(sc.Hazards)
	return Entry{
		Name: sc.Name, Summary: sc.Summary, NeedsRecovery: sc.NeedsRecovery, Source: sc.Source, Labels: append([]string{}, sc.Labels...),
		VariantOf: sc.VariantOf, Members: sc.Given.Members, FixedBecause: sc.Given.OnlyBecause, WithinMS: sc.Within.Milliseconds(),
		Premises: checkNames(sc.Premises), Promises: checkNames(sc.Promises), Hazards: checkNames(hazards), Notes: checkNames(notes),
	}
}
