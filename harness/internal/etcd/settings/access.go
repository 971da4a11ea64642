package settings

import (
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// hosts compares the supervisor settings, firewall rules and file permissions of each host that appears in both from and to.
func (c *comparison) hosts(from, to harness.Settings) {
	before := from.Hosts
	after := to.Hosts
	for _, host := range slices.Sorted(maps.Keys(after)) {
		was := parse(before[host].Supervision)
		is := parse(after[host].Supervision)
		c.supervision(host, was.withFlags(from.Members[host]), is.withFlags(to.Members[host]), namesOf(was))
		if former, known := before[host]; known {
			c.firewall(host, former.Firewall, after[host].Firewall)
		}
		// The user etcd is always allowed: hardened nodes make it the owner of the data, even though the static Pod runs as
		// root.
		own := []string{"etcd", was.value("unit:User"), is.value("unit:User")}
		for _, file := range after[host].Files {
			if former, ok := predecessor(file, before[host].Files); ok {
				c.access(host, former, file, exposureOf(former, file, own))
			}
		}
	}
}

// predecessor returns the file that had the same path, or else the same purpose.
func predecessor(of harness.FileAccess, among []harness.FileAccess) (_ harness.FileAccess, ok bool) {
	at := slices.IndexFunc(among, func(f harness.FileAccess) bool { return f.Path == of.Path })
	if at < 0 && of.Flag != "" {
		at = slices.IndexFunc(among, func(f harness.FileAccess) bool { return f.Flag == of.Flag })
	}
	if at < 0 && of.Flag != "" { // one file served several flags
		at = slices.IndexFunc(among, func(f harness.FileAccess) bool { return f.Flag != "" && f.Object == of.Object })
	}
	if at < 0 {
		return harness.FileAccess{}, false
	}
	return among[at], true
}

// exposure lists the users who have newly gained access to a file, and the kind of access.
type exposure struct {
	users []string // nil if nobody gained access
	verb  string
}

// exposureOf returns the access that users other than etcd's own have gained.
func exposureOf(was, is harness.FileAccess, own []string) exposure {
	gained := func(before, after []string) (users []string) {
		for _, user := range after {
			if !slices.Contains(before, harness.AllUsers) && !slices.Contains(before, user) && !slices.Contains(own, user) {
				users = append(users, user)
			}
		}
		return users
	}
	if readers := gained(was.Readers, is.Readers); readers != nil {
		return exposure{readers, "read"}
	}
	return exposure{gained(was.Writers, is.Writers), "replace"}
}

func (e exposure) isToAll() bool { return slices.Contains(e.users, harness.AllUsers) }

func (e exposure) describe(object harness.EffectObject) string {
	who := words.And(e.users)
	what := "etcd's data"
	if e.isToAll() {
		who = "every user of the host"
	}
	if object == harness.ObjectKey {
		what = "this private key"
	}
	return who + " can " + e.verb + " " + what
}

// access records changes to a file's owner and mode, and attributes the exposure to the change that caused it.
func (c *comparison) access(host string, was, is harness.FileAccess, e exposure) {
	owner := harness.Change{Setting: "owner:" + is.Path, Members: []string{host}, Before: was.Owner, After: is.Owner}
	mode := harness.Change{Setting: "mode:" + is.Path, Members: []string{host}, Before: was.Mode, After: is.Mode}
	switch {
	case e.users == nil:
	case was.Owner != is.Owner && !e.isToAll():
		owner.Harm = e.describe(is.Object)
	case was.Mode != is.Mode:
		mode.Harm = e.describe(is.Object)
	default:
		mode.Harm = e.describe(is.Object) + ", because a directory or a group has changed"
	}
	for _, change := range []harness.Change{owner, mode} {
		if change.Before != change.After || change.Harm != "" {
			change.Expected = slices.ContainsFunc(c.expected, func(setting string) bool { return allowsAccess(setting, change) })
			c.merge(change)
		}
	}
}

// isAccess reports whether a name is mode:PATH or owner:PATH. PATH may be a pattern.
func isAccess(name string) bool {
	_, err := path.Match(name, "")
	return err == nil && (strings.HasPrefix(name, "mode:/") || strings.HasPrefix(name, "owner:/"))
}

// allowsAccess reports whether an intended change covers the change of an owner or a mode.
func allowsAccess(expected string, change harness.Change) bool {
	pattern, value, hasValue := strings.Cut(expected, "=")
	matches, _ := path.Match(path.Clean(pattern), change.Setting) // Validate has checked the pattern
	return matches && (!hasValue || value == change.After || "0"+value == change.After)
}
