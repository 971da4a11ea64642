package outline

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
)

// Runbook returns a scenario's procedure as a POSIX sh script, for a cluster that starts on hosts. It returns an error for
// steps that cannot be scripted, such as a step on the leader, which is known only at run time, or one that is already the
// user's own runbook.
func Runbook(sc harness.Scenario, hosts []string) (string, error) {
	var steps []harness.Step
	if sc.Recover != nil {
		var err error
		if steps, err = sc.Recover.Steps(hosts); err != nil {
			return "", fmt.Errorf("outline %s: %w", sc.Name, err)
		}
	}
	o := &writer{born: hosts, hosts: slices.Clone(hosts), scenario: sc, desk: deskOf(sc, hosts), needs: map[string]bool{}, facts: map[string]string{}}
	o.used = usedFacts(steps)
	var body strings.Builder
	for i, step := range steps {
		text, err := o.step(i+1, step)
		if err != nil {
			return "", fmt.Errorf("outline %s: step %d, %s: %w", sc.Name, i+1, step.Name, err)
		}
		body.WriteString("\n" + text)
	}
	if len(steps) == 0 {
		body.WriteString("\n# This scenario has no manual steps: the hosts restart etcd automatically. Add your own steps here.\n")
	}
	return o.head() + o.helpers() + body.String(), nil
}

// writer writes one runbook.
type writer struct {
	scenario harness.Scenario
	born     []string // the cluster's initial hosts
	hosts    []string // the hosts that exist at the current step
	desk     *harness.Desk
	used     map[string]bool   // the captured values (harness.Fact) that some step uses
	facts    map[string]string // the shell variable of each captured value
	needs    map[string]bool   // the shell helper functions in use
}

// anyHost stands for the host of a loop where harness.Desk needs a name.
const anyHost = open + "$host" + shut

// deskOf returns the context for rendering commands. Values known only at run time become shell expansions, and etcd has only
// the flags that steps change.
func deskOf(sc harness.Scenario, hosts []string) *harness.Desk {
	d := &harness.Desk{
		Token: open + "$FIREDRILL_CLUSTER_TOKEN" + shut, TLS: sc.Given.TLS,
		Peers:   map[string]string{anyHost: open + `$(url PEER "$host")` + shut},
		Clients: map[string]string{anyHost: open + `$(url CLIENT "$host")` + shut},
		Flags:   map[string][]string{anyHost: {}}, Known: map[string]string{},
	}
	for _, h := range hosts {
		registerHost(d, h)
	}
	return d
}

func registerHost(d *harness.Desk, host string) {
	d.Peers[host] = open + "$FIREDRILL_PEER_URL_" + underscored(host) + shut
	d.Clients[host] = open + "$FIREDRILL_CLIENT_URL_" + underscored(host) + shut
	d.Flags[host] = []string{}
}

func underscored(host string) string { return strings.ReplaceAll(host, "-", "_") }

// usedFacts returns the captured values that some step refers to. The script does not capture the others.
func usedFacts(steps []harness.Step) map[string]bool {
	used := map[string]bool{}
	for _, step := range steps {
		for _, other := range steps {
			for _, f := range other.Learns {
				if strings.Contains(step.Do.String(), `known "`+f.Name+`"`) {
					used[f.Name] = true
				}
			}
		}
	}
	return used
}

// step returns the script for one step: its comments, and its command on each host.
func (o *writer) step(number int, step harness.Step) (string, error) {
	var b strings.Builder
	o.needs["step"] = true
	b.WriteString("step " + script(fmt.Sprintf("%d. %s", number, step.Name)) + "\n")
	for _, line := range remarks(step) {
		b.WriteString(comment(line))
	}
	on, err := o.on(step)
	if err != nil {
		return "", err
	}
	at := ""
	switch len(on) {
	case 0:
	case 1:
		at = on[0]
	default:
		at = anyHost
		fmt.Fprintf(&b, "for host in %s; do\n", strings.Join(on, " "))
	}
	text, err := o.body(step, at)
	if err != nil {
		return "", err
	}
	if len(on) < 2 {
		b.WriteString(text)
	} else {
		b.WriteString(indented(text) + "done\n")
		if step.AtOnce && !step.Precondition {
			b.WriteString("all_done\n")
		}
	}
	if strings.Contains(text, "$(url ") {
		o.needs["url"] = true
	}
	o.addNewHosts(step)
	return b.String(), nil
}

// on returns the step's hosts, or none if it runs on the operator's machine.
func (o *writer) on(step harness.Step) ([]string, error) {
	if step.On.NeedsLeader() {
		return nil, fmt.Errorf("the step runs on %s, but the leader is known only in a running cluster", step.On)
	}
	return step.On.Select(o.hosts, "")
}

// addNewHosts registers the hosts that a step creates.
func (o *writer) addNewHosts(step harness.Step) {
	ordered, ok := step.Do.(harness.NewHosts)
	if !ok {
		return
	}
	for _, name := range ordered.Names {
		registerHost(o.desk, name)
		if !slices.Contains(o.hosts, name) {
			o.hosts = append(o.hosts, name)
		}
	}
}

// remarks are a step's source, its reason, and what else is to be known of it.
func remarks(step harness.Step) []string {
	var lines []string
	if step.From != (harness.Source{}) {
		lines = append(lines, "from "+step.From.String())
	}
	if step.Why != "" {
		lines = append(lines, step.Why)
	}
	if step.Precondition {
		lines = append(lines, "if this step fails, the procedure does not apply and stops")
	}
	if step.Replaces {
		lines = append(lines, "from here on, members start from data that differs from what clients last saw")
	}
	return lines
}

// body returns a step's command on the host at ("" for the operator's machine), with its retries, output capture and error
// handling.
func (o *writer) body(step harness.Step, at string) (string, error) {
	words, err := o.command(step.Do, at)
	if err != nil {
		return "", err
	}
	if step.Await {
		o.needs["until_ok"] = true
		words = append([]string{"until_ok"}, words...)
	}
	learns := lists.Filter(step.Learns, func(f harness.Fact) bool { return o.used[f.Name] })
	_, fetches := step.Do.(harness.FetchBackup)
	switch {
	case len(learns) > 0 && (at == anyHost || at == ""):
		return "", fmt.Errorf("the %s must be read on one host, but the step runs on several", learns[0].Name)
	case fetches && len(learns) > 0:
		// Use the status that firedrill recorded when the backup was taken.
		o.needs["saved"] = true
		after, err := o.learn(learns)
		return line("", words, "") + "said=$(saved \"$BACKUP\")\n" + after, err
	case len(learns) > 0:
		after, err := o.learn(learns)
		return line("said=$(", words, ")") + after, err
	case step.Precondition:
		o.needs["refuse"] = true
		return line("", words, " || refuse"), nil
	case step.AtOnce && at == anyHost:
		o.needs["all_done"] = true
		return line("", words, " &") + "jobs=\"$jobs $!\"\n", nil
	}
	return line("", words, ""), nil
}

// learn returns shell code that extracts values from a step's output into variables.
func (o *writer) learn(facts []harness.Fact) (string, error) {
	var text strings.Builder
	text.WriteString("printf '%s\\n' \"$said\"\n")
	for _, f := range facts {
		name := variable(f.Name)
		for other, taken := range o.facts {
			if taken == name && other != f.Name {
				return "", fmt.Errorf("the %s and the %s would both be $%s", other, f.Name, name)
			}
		}
		o.facts[f.Name] = name
		o.desk.Known[f.Name] = open + "$" + name + shut
		if f.Pattern == everything {
			text.WriteString(name + "=$said\n")
			continue
		}
		pattern, err := extended(f.Pattern)
		if err != nil {
			return "", fmt.Errorf("extract the %s: %w", f.Name, err)
		}
		o.needs["learn"] = true
		fmt.Fprintf(&text, "%s=$(printf '%%s\\n' \"$said\" | learn %s %s)\n", name, script(f.Name), script(pattern))
	}
	return text.String(), nil
}

// variable converts a name to a lower-case shell variable name.
func variable(fact string) string {
	var b strings.Builder
	for _, c := range strings.ToLower(fact) {
		switch {
		case c >= 'a' && c <= 'z', c >= '0' && c <= '9' && b.Len() > 0:
			b.WriteRune(c)
		case c != '\'':
			b.WriteByte('_')
		}
	}
	return b.String()
}

// timeout returns the timeout of each wait, in seconds. It equals the procedure's deadline, which stops the runbook anyway.
func (o *writer) timeout() int { return max(1, int(math.Ceil(o.scenario.Within.Seconds()))) }
