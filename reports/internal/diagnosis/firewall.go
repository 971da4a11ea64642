package diagnosis

import (
	"fmt"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
	"github.com/etcd-firedrill/firedrill/harness/words"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
)

var (
	addsBlock   = lazyregexp.New(`\bip6?tables\b.* (-[AIP]|--append|--insert|--policy) .*(DROP|REJECT)|\bnft\b.*\b(drop|reject)\b`)
	addsAccept  = lazyregexp.New(`\bip6?tables\b.* (-[AI]|--append|--insert) .*ACCEPT|\bnft\b.*\baccept\b`)
	removesRule = lazyregexp.New(`\bip6?tables\b.* (-[DF]|--delete|--flush)\b|\bnft\b.*\b(flush|delete)\b`)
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
	adds := addsBlock
	if strings.Contains(c.After, " accept") {
		adds = addsAccept
	}
	adding := matching(d.on(c.Members[0]), adds)
	at := lastOf(adding, anything)
	if port := blockedPort.FindStringSubmatch(c.After); port != nil {
		at = lastOf(adding, literal(port[1]), anything)
	}
	return &mistake{
		text:   fmt.Sprintf("A firewall rule of the recovery is still in force on %s: %s.", words.And(c.Members), c.After),
		remedy: "Delete it on every host before the recovery ends, or declare it with --expect-setting firewall.",
		line:   at,
	}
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
