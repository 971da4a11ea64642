package diagnosis

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
	"github.com/etcd-firedrill/firedrill/harness/words"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
)

func lessSafe(d *drill) *mistake {
	c := lists.Find(d.changes, func(c harness.Change) bool { return c.Harm != "" && !c.Expected })
	if c == nil {
		return nil
	}
	kind, name, _ := strings.Cut(c.Setting, ":")
	subject, where := c.Setting, ""
	m := &mistake{remedy: "Set it back before the recovery ends, or declare the change with --expect-setting."}
	if len(c.Members) > 0 {
		where = " on " + words.And(c.Members)
	}
	switch {
	case len(c.Members) == 0: // a user, a role, or authentication itself
		m.line = lastOf(d.lines, lazyregexp.New(`\b`+regexp.QuoteMeta(kind)+` (disable|add|delete|grant|revoke).*`+literal(name).String()), literal(kind+" add"))
	case kind == "mode", kind == "owner":
		subject = fmt.Sprintf("the %s of %s", kind, name)
		m.line = d.lineOf(cmp.Or(d.effectOn(c.Members[0], name, harness.EffectChange(kind)), d.effectOn(c.Members[0], name)), map[string]*lazyregexp.Regexp{"mode": chmods, "owner": chowns}[kind])
	default:
		subject = cmp.Or(name, kind)
		m.line = d.setter(c.Members[0], naming(subject))
		if kind == "unit" || kind == "kubelet" { // and not systemctl restart
			subject = fmt.Sprintf("the %s's %s", kind, name)
			m.line = d.setter(c.Members[0], literal(name+"="))
		}
		if name == "UnitFileState" {
			m.line = d.disabler(c.Members[0])
		}
	}
	m.text = fmt.Sprintf("The recovery changed %s%s from %s to %s: %s.", subject, where, cmp.Or(c.Before, "unset"), cmp.Or(c.After, "unset"), c.Harm)
	return m
}
