package settings

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
)

// Compare returns the settings that changed during a recovery, harmful changes first. Members with the same change share an
// entry. expected lists the intended changes: NAME allows any change, NAME=VALUE a change to that value, and NAME= the
// setting's removal.
func Compare(r harness.SettingsRecord, expected []string) []harness.Change {
	c := comparison{changes: []harness.Change{}, expected: expected}
	c.members(r.Before.Members, r.After.Members)
	c.members(r.Before.Members, r.Restarted.Members)
	// A restart test cannot detect a leftover force-new-cluster on a single member, so flag it here. Only the settings after
	// the restart count, because a recovery may remove the flag from a file without restarting etcd.
	for i, change := range c.changes {
		if now := r.Restarted.Members; change.Setting == "force-new-cluster" && len(now) == 1 && same(parse(now[change.Members[0]]).value(change.Setting), "true") {
			c.changes[i].Harm = "each restart will remove the members that were added"
		}
	}
	c.hosts(r.Before, r.After)
	c.hosts(r.Before, r.Restarted)
	if r.Before.Auth != nil && r.After.Auth != nil {
		before := parse(r.Before.Auth)
		after := parse(r.After.Auth)
		for _, name := range namesOf(before, after) {
			c.add(name, nil, before, after, harm(name, before, after))
		}
	}
	return append(Harmful(c.changes), slices.DeleteFunc(c.changes, isHarmful)...)
}

// Harmful returns the changes that make the cluster less safe, and that nobody intended.
func Harmful(changes []harness.Change) []harness.Change {
	return slices.DeleteFunc(slices.Clone(changes), func(c harness.Change) bool { return !isHarmful(c) })
}

func isHarmful(c harness.Change) bool { return c.Harm != "" && !c.Expected }

// Validate returns an error if an intended change names no setting.
func Validate(expected string) error {
	for name := range parseWords(expected) {
		if _, known := classOf(name); !known && !isSupervision(name) && !isAccess(name) && expected != firewall {
			return fmt.Errorf("expect setting %q: %q must be a server flag of etcd, feature-gates:GATE, auth, user:NAME, role:NAME, "+
				"mode:/PATH, owner:/PATH, firewall, or a compared key of a unit or a Pod, such as unit:Restart or pod:restartPolicy", expected, name)
		}
	}
	return nil
}

// given is a setting under the name that was passed to etcd, which may be an older spelling.
type given struct{ name, value string }

// set maps the current name of each setting (see currentName) to the setting as given.
type set map[string]given

// parseWords parses one "name=value", which is several settings if it is a list of feature gates.
func parseWords(setting string) set {
	name, value, _ := strings.Cut(strings.TrimLeft(setting, "-"), "=")
	if name != "feature-gates" {
		return set{currentName(name): {name, value}}
	}
	s := set{}
	for gate := range strings.SplitSeq(strings.ReplaceAll(value, " ", ""), ",") {
		maps.Copy(s, parseWords(name+":"+gate))
	}
	return s
}

func parse(settings []string) set {
	s := set{}
	for _, setting := range settings {
		maps.Copy(s, parseWords(setting))
	}
	maps.DeleteFunc(s, func(_ string, g given) bool { return g.value == "" })
	return s
}

// value returns the value with which etcd runs.
func (s set) value(name string) string {
	if name == "listen-client-http-urls" { // without it, etcd serves HTTP on the clients' URLs
		return cmp.Or(s[name].value, s.value("listen-client-urls"))
	}
	return cmp.Or(s[name].value, defaults[name])
}

func namesOf(sets ...set) (names []string) {
	for _, s := range sets {
		names = slices.AppendSeq(names, maps.Keys(s))
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// harm returns why the change of a setting makes the cluster less safe, or "" if it does not.
func harm(name string, before, after set) string {
	c, _ := classOf(name)
	was := before.value(name)
	is := after.value(name)
	switch {
	case same(was, is):
	case after[name].value == "" && !c.optional:
		return "the setting was dropped"
	case name == "auto-compaction-mode" && !same(before.value("auto-compaction-retention"), "0"):
		return "the retention now uses a different unit"
	case c.weaker != nil && c.weaker(was, is):
		return c.harm
	}
	return ""
}

type comparison struct {
	changes  []harness.Change
	expected []string
}

// members compares each member's settings with the earlier settings on the same host. A new host is compared with a removed
// host if there is one, ignoring the member name and the URLs, which must differ.
func (c *comparison) members(before, after map[string][]string) {
	former := slices.Sorted(maps.Keys(before))
	if len(former) == 0 {
		return
	}
	model := former[max(0, slices.IndexFunc(former, func(host string) bool { return after[host] == nil }))]
	for _, host := range slices.Sorted(maps.Keys(after)) {
		old, stayed := before[host]
		if !stayed {
			old = before[model]
		}
		was := parse(old)
		is := parse(after[host])
		for _, name := range namesOf(was, is) {
			why := harm(name, was, is)
			if other := differingHost(name, is, after); why == "" && other != "" && differingHost(name, was, before) == "" {
				why = "the setting must be the same on all members, but differs on " + other
			}
			if stayed || why != "" || (name != "name" && !strings.HasSuffix(name, "-urls")) {
				c.add(name, []string{host}, was, is, why)
			}
		}
	}
}

// differingHost returns a host that has a different value for a setting that must be uniform across members, or "".
func differingHost(name string, of set, members map[string][]string) string {
	if c, _ := classOf(name); c.uniform {
		for _, host := range slices.Sorted(maps.Keys(members)) {
			if !same(of.value(name), parse(members[host]).value(name)) {
				return host
			}
		}
	}
	return ""
}

// add records the change of a setting, if it has changed.
func (c *comparison) add(name string, hosts []string, before, after set, harm string) {
	if same(before.value(name), after.value(name)) {
		return
	}
	change := harness.Change{Setting: cmp.Or(after[name].name, before[name].name), Members: hosts, Before: before[name].value, After: after[name].value, Harm: harm}
	change.Expected = slices.ContainsFunc(c.expected, func(setting string) bool {
		_, named := parseWords(setting)[name]
		return named && (!strings.Contains(setting, "=") || same(parse([]string{setting}).value(name), after.value(name)))
	})
	c.merge(change)
}

// merge records a change. Members with the same change share an entry.
func (c *comparison) merge(change harness.Change) {
	for i, other := range c.changes {
		if other.Setting == change.Setting && other.Before == change.Before && other.After == change.After && other.Harm == change.Harm {
			c.changes[i].Members = slices.Compact(slices.Sorted(slices.Values(append(other.Members, change.Members...))))
			return
		}
	}
	c.changes = append(c.changes, change)
}
