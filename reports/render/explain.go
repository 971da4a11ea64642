package render

import (
	"fmt"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
	"github.com/etcd-firedrill/firedrill/reports/render/internal/sections"
)

const explainColumn = 11

// Explain describes a scenario without running it: its faults, its required checks, and each step with its command and its place
// in the document. A value that only a running drill knows is a placeholder, such as <ID of m2>.
func (s Style) Explain(sc harness.Scenario) (string, error) {
	var b strings.Builder
	b.WriteString(s.paint(bold, sc.Name) + "\n")
	b.WriteString(s.hang("", 2, sc.Summary) + "\n")
	field := func(name string, values ...string) {
		for _, value := range values {
			if value != "" {
				b.WriteString(s.hang(name, explainColumn, value))
				name = ""
			}
		}
	}
	if sc.Source != (harness.Source{}) {
		field("source", sc.Source.String())
	}
	field("labels", strings.Join(sc.Labels, ", "))
	field("cluster", given(sc))
	field("workload", fmt.Sprintf("%s, %d writes/s, values of %d bytes, %s, one probe every 20 ms",
		words.Count(sc.Under.Writers, "writer"), sc.Under.Rate, sc.Under.ValueSize, words.Count(sc.Under.Leases, "lease")))
	if sc.Backups.Every > 0 {
		text := "a snapshot every " + sections.Limit(sc.Backups.Every)
		if age := sc.Backups.Age; age > 0 {
			text += ", the newest " + sections.Limit(age) + " old at the time of the disaster"
		}
		field("backups", text)
	}
	field("faults", lists.Map(sc.Break, harness.Fault.String)...)
	if sc.AtBirth {
		field("when", "while the cluster is first created; preload, traffic and steady state come after the procedure")
	}
	field("simulated", sc.StandIns...)
	field("omitted", sc.LeftOut...)
	if err := s.recovery(&b, sc); err != nil {
		return "", err
	}
	s.checks(&b, "preconditions: the drill is inconclusive unless all are met", sc.Premises)
	s.checks(&b, "required checks", sc.Promises)
	s.checks(&b, "required checks if Kubernetes runs on the cluster", sc.OnKubernetes)
	hazards, notes := harness.SplitNotes(sc.Hazards)
	s.checks(&b, "hazards: present if the check fails; with --strict, they fail the drill unless accepted", hazards)
	s.checks(&b, "notes on etcd itself: they do not affect the verdict", notes)
	return b.String(), nil
}

// given says the cluster's size and whether --members may change it.
func given(sc harness.Scenario) string {
	text := words.Count(sc.Given.Members, "member")
	if sc.Given.Grown && sc.Given.Members > 1 {
		text += ", grown from a single member"
	}
	if sc.Given.TLS != (harness.TLSFiles{}) {
		text += ", TLS for clients and peers"
	}
	if sc.Given.Auth {
		text += ", authentication by certificate and by password"
	}
	if sc.Given.Token != "" {
		text += ", initial cluster token " + sc.Given.Token
	}
	if sc.Given.OnlyBecause != "" {
		return text + "; --members cannot change the size: " + sc.Given.OnlyBecause
	}
	if sc.Recover == nil {
		return text + "; --members changes the size"
	}
	works := false
	var not strings.Builder
	for _, n := range []int{1, sc.Given.Members + 2} {
		if n == sc.Given.Members {
			continue
		}
		if _, err := sc.WithMembers(n).Recover.Steps(harness.HostNames(1, n)); err != nil {
			fmt.Fprintf(&not, "; --members %d does not work: %v", n, err)
			continue
		}
		works = true
	}
	switch {
	case works && sc.Sized != nil:
		text += "; --members changes the size and the steps, also in firedrill explain"
	case works:
		text += "; --members changes the size"
	}
	return text + not.String()
}

func (s Style) recovery(b *strings.Builder, sc harness.Scenario) error {
	if sc.Recover == nil {
		who := "no operator action"
		if sc.NeedsRecovery {
			who = fmt.Sprintf("by your runbook: firedrill run %s --cluster systemd --runbook FILE\n  or by your team: firedrill gameday %[1]s --cluster systemd", sc.Name)
		}
		b.WriteString("\n" + s.paint(bold, "recover") + "\n  " + who + "\n")
		return nil
	}
	title := "recover"
	if sc.Within > 0 {
		title += " within " + sections.Limit(sc.Within)
	}
	b.WriteString("\n" + s.paint(bold, title) + "\n")
	number := 0
	err := eachStep(sc, func(step harness.Step, hosts []string) error {
		number++
		if err := s.step(b, number, step, hosts, sc.Given.TLS); err != nil {
			return fmt.Errorf("step %d, %s: %w", number, step.Name, err)
		}
		return nil
	})
	if err != nil {
		return fmt.Errorf("explain %s: %w", sc.Name, err)
	}
	return nil
}

func (s Style) step(b *strings.Builder, number int, step harness.Step, hosts []string, tls harness.TLSFiles) error {
	const column = 6
	b.WriteString("\n")
	b.WriteString(s.hang(fmt.Sprintf("%4d.", number), column, s.paint(bold, step.Name)+where(step)))
	if step.From != (harness.Source{}) {
		b.WriteString(s.hang(strings.Repeat(" ", column)+"from ", column+5, step.From.String()))
	}
	if step.Why != "" {
		b.WriteString(s.hang(strings.Repeat(" ", column)+"why  ", column+5, step.Why))
	}
	for _, note := range notes(step) {
		b.WriteString(s.hang(strings.Repeat(" ", column)+"note ", column+5, note))
	}
	commands, err := commands(step, hosts, tls)
	if err != nil {
		return err
	}
	for _, c := range commands {
		if len(commands) > 1 {
			b.WriteString(strings.Repeat(" ", column) + "on " + strings.Join(c.hosts, ", ") + ":\n")
		}
		b.WriteString(indented(column+2, c.text))
	}
	return nil
}

func where(step harness.Step) string {
	if step.On.IsZero() {
		return " [the operator's machine]"
	}
	if step.AtOnce {
		return " [" + step.On.Words() + ", in parallel]"
	}
	return " [" + step.On.Words() + "]"
}

func notes(step harness.Step) []string {
	var notes []string
	if step.Skipped {
		return []string{"this step is skipped"}
	}
	if step.Precondition {
		notes = append(notes, "if this step fails, the procedure refuses to continue")
	}
	if step.Await {
		notes = append(notes, "retried until it succeeds")
	}
	if step.Replaces {
		notes = append(notes, "from this step on, members start from data that differs from what clients last saw")
	}
	if step.Completes != "" {
		notes = append(notes, fmt.Sprintf("ends the phase %q", step.Completes))
	}
	for _, f := range step.Learns {
		notes = append(notes, "captures the "+f.Name)
	}
	return notes
}

// command is the text of a step's command, with the hosts on which that text is the same.
type command struct {
	hosts []string
	text  string
}

func commands(step harness.Step, hosts []string, tls harness.TLSFiles) ([]command, error) {
	desk := harness.Desk{Explain: true, TLS: tls}
	on := []string{""}
	switch {
	case step.On.NeedsLeader():
		on = []string{"<" + step.On.String() + ">"}
	case !step.On.IsZero():
		var err error
		if on, err = step.On.Select(hosts, ""); err != nil {
			return nil, err
		}
	}
	var all []command
	for _, host := range on {
		text, err := desk.Render(step.Do.String(), host)
		if err != nil {
			return nil, err
		}
		if same := lists.Find(all, func(c command) bool { return c.text == text }); same != nil {
			same.hosts = append(same.hosts, host)
			continue
		}
		all = append(all, command{hosts: []string{host}, text: text})
	}
	return all, nil
}

func (s Style) checks(b *strings.Builder, title string, checks []harness.Check) {
	if len(checks) == 0 {
		return
	}
	b.WriteString("\n" + s.paint(bold, title) + "\n")
	for _, c := range checks {
		var text strings.Builder
		text.WriteString(c.Claim())
		for _, trial := range c.Needs() {
			text.WriteString("; requires the post-recovery test " + trial.String())
		}
		b.WriteString(s.hang("  - ", 4, s.paint(bold, c.Name())+": "+text.String()))
	}
}
