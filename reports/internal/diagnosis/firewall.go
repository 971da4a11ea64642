package diagnosis

import (
	"fmt"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
)

var (
	changesFirewall = does(harness.ActionFirewall)
	removesRule     = all(changesFirewall, either(has("-D", "-F", "--delete", "--flush"), runs("delete", "flush")))
	// blockedPort matches the port in the description of a rule.
	blockedPort = lazyregexp.New(`port (\d+)`)
)

// firewallChange returns the first harmful change of a firewall.
func (d *drill) firewallChange(added bool) *harness.Change {
	return lists.Find(d.changes, func(c harness.Change) bool {
		return c.Setting == "firewall" && c.Harm != "" && !c.Expected && (c.After != "") == added
	})
}

func firewallRuleLeft(d *drill) *mistake {
	c := d.firewallChange(true)
	if c == nil {
		return nil
	}
	adds := all(changesFirewall, not(removesRule), func(l *line) bool { return has("ACCEPT", "accept")(l) == strings.Contains(c.After, " accept") })
	port := anything
	if found := blockedPort.FindStringSubmatch(c.After); found != nil {
		port = mentions(found[1])
	}
	at := lastOf(d.on(c.Members[0]), all(adds, port), adds)
	m := &mistake{
		text:   fmt.Sprintf("A firewall rule that the recovery added is still active on %s: %s.", words.And(c.Members), c.After),
		remedy: "Delete the rule on every host before the recovery ends, or declare it with --expect-setting firewall.",
		line:   at,
	}
	return d.unlessTried(m, lastOf(d.after(at), all(removesRule, failed)))
}

func firewallRuleLost(d *drill) *mistake {
	c := d.firewallChange(false)
	if c == nil {
		return nil
	}
	return &mistake{
		text:   fmt.Sprintf("The recovery removed a firewall rule on %s: %s.", words.And(c.Members), c.Before),
		remedy: "Delete only the rules that the recovery has added, or declare the change with --expect-setting firewall.",
		line:   lastOf(d.on(c.Members[0]), removesRule),
	}
}
