package diagnosis

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
)

// orAfterStop applies a diagnosis from a stage on, and also to a recovery that stopped at a complication and left etcd unsafe.
func orAfterStop(from stage, find func(*drill) *mistake) func(*drill) *mistake {
	return func(d *drill) *mistake {
		stoppedUnsafely := d.Complication != nil && d.violated("as-safe-as-before credentials-required") != nil
		if d.stage() < from && !stoppedUnsafely {
			return nil
		}
		return find(d)
	}
}

// isOfHost reports whether a change is to a host's supervision, files or firewall. A recovery that stops may leave such a change.
func isOfHost(c harness.Change) bool {
	kind, _, _ := strings.Cut(c.Setting, ":")
	return slices.Contains([]string{"unit", "kubelet", "pod", "container", "mode", "owner", "firewall"}, kind)
}

func lessSafe(d *drill) *mistake {
	c := lists.Find(d.changes, func(c harness.Change) bool {
		isAllowed := d.stage() < completed && isOfHost(c)
		return c.Harm != "" && !c.Expected && !isAllowed
	})
	if c == nil {
		return nil
	}
	kind, name, _ := strings.Cut(c.Setting, ":")
	subject, where := c.Setting, ""
	m := &mistake{remedy: "Revert the change before the recovery ends, or declare it with --expect-setting."}
	if len(c.Members) > 0 {
		where = " on " + words.And(c.Members)
	}
	switch {
	case len(c.Members) == 0: // a user, a role, or authentication itself
		changesKind := func(l *line) bool {
			return changes(l) && strings.HasPrefix(l.Subcommand+" ", kind+" ") && l.Subcommand != "auth enable"
		}
		m.line = lastOf(d.lines, all(changesKind, mentions(name)), changesKind)
	case kind == "mode", kind == "owner":
		subject = fmt.Sprintf("the %s of %s", kind, name)
		m.line = d.lineOf(cmp.Or(d.effectOn(c.Members[0], name, harness.EffectChange(kind)), d.effectOn(c.Members[0], name)))
	case kind == "container":
		subject = "the container's " + name
		m.line = d.containerChanger(c.Members[0], name)
	default:
		subject = cmp.Or(name, kind)
		m.line = d.setter(c.Members[0], subject)
		if kind == "unit" || kind == "kubelet" {
			subject = fmt.Sprintf("the %s's %s", kind, name)
		}
		if name == "UnitFileState" {
			m.line = d.disabler(c.Members[0])
		}
	}
	m.text = fmt.Sprintf("The recovery changed %s%s from %s to %s: %s.", subject, where, cmp.Or(c.Before, "unset"), cmp.Or(c.After, "unset"), c.Harm)
	return m
}
