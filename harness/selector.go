package harness

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// Selector selects hosts. It is resolved against the cluster at the moment of use (see Select). Its text forms are "everyone",
// "leader", "followers(2)", "all-but(m1,m2)" and "m2,m3". The zero Selector selects no host.
type Selector struct {
	kind  string
	names []string
	count int
}

// Everyone means every host of the cluster.
var Everyone = Selector{kind: "everyone"}

// Leader means the host whose member leads when the selector is resolved.
var Leader = Selector{kind: "leader"}

// Followers means n of the hosts whose members follow, in order of their names.
func Followers(n int) Selector { return Selector{kind: "followers", count: n} }

// AllBut means every host except the named ones.
func AllBut(names ...string) Selector { return Selector{kind: "all-but", names: names} }

// Hosts means the named hosts, in that order.
func Hosts(names ...string) Selector { return Selector{kind: "hosts", names: names} }

// IsZero reports whether nothing was chosen.
func (s Selector) IsZero() bool { return s.kind == "" }

// NeedsLeader reports whether the selector depends on the leader.
func (s Selector) NeedsLeader() bool { return s.kind == "leader" || s.kind == "followers" }

func (s Selector) String() string {
	switch s.kind {
	case "":
		return "nobody"
	case "followers":
		return fmt.Sprintf("followers(%d)", s.count)
	case "all-but":
		return "all-but(" + strings.Join(s.names, ",") + ")"
	case "hosts":
		return strings.Join(s.names, ",")
	}
	return s.kind
}

// Words returns a description of the selector for use in a sentence.
func (s Selector) Words() string {
	switch s.kind {
	case "everyone":
		return "every host"
	case "leader":
		return "the leader's host"
	case "followers":
		return fmt.Sprintf("%d of the followers' hosts", s.count)
	case "all-but":
		return "every host but " + strings.Join(s.names, ", ")
	case "hosts":
		return strings.Join(s.names, ", ")
	}
	return s.String()
}

// Select returns the names of the selected hosts. hosts lists the cluster's hosts in order, and leader is the leader's host, or
// "" if unknown. An unknown host or leader, or too few followers, is an error, so that a fault never affects fewer hosts than
// its description says.
func (s Selector) Select(hosts []string, leader string) ([]string, error) {
	for _, name := range s.names {
		if !slices.Contains(hosts, name) {
			return nil, fmt.Errorf("select %s: there is no host %s among %s", s, name, strings.Join(hosts, ", "))
		}
	}
	if s.NeedsLeader() && leader == "" {
		return nil, fmt.Errorf("select %s: no leader is known", s)
	}
	switch s.kind {
	case "everyone":
		return slices.Clone(hosts), nil
	case "hosts":
		return slices.Clone(s.names), nil
	case "leader":
		return []string{leader}, nil
	case "all-but":
		return slices.DeleteFunc(slices.Clone(hosts), func(h string) bool { return slices.Contains(s.names, h) }), nil
	case "followers":
		all := slices.DeleteFunc(slices.Clone(hosts), func(h string) bool { return h == leader })
		if len(all) < s.count {
			return nil, fmt.Errorf("select %s: there are only %d followers", s, len(all))
		}
		return all[:s.count], nil
	}
	return nil, nil
}

// ParseSelector parses the output of String.
func ParseSelector(text string) (Selector, error) {
	inner := func(prefix string) (string, bool) {
		rest, ok := strings.CutPrefix(text, prefix+"(")
		if !ok {
			return "", false
		}
		return strings.CutSuffix(rest, ")")
	}
	switch text {
	case "nobody":
		return Selector{}, nil
	case "everyone":
		return Everyone, nil
	case "leader":
		return Leader, nil
	}
	if arg, ok := inner("followers"); ok {
		n, err := strconv.Atoi(arg)
		if err != nil || n < 1 {
			return Selector{}, fmt.Errorf("selector %q: the number of followers must be a positive integer", text)
		}
		return Followers(n), nil
	}
	names, kind := text, "hosts"
	if arg, ok := inner("all-but"); ok {
		names = arg
		kind = "all-but"
	}
	list := strings.Split(names, ",")
	for _, name := range list {
		if !ValidHostName(name) {
			return Selector{}, fmt.Errorf("selector %q: %q is not a host name (try everyone, leader, followers(n), all-but(m1) or m1,m2)", text, name)
		}
	}
	return Selector{kind: kind, names: list}, nil
}

var dnsLabel = lazyregexp.New(`^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$`)

// ValidHostName reports whether name is a DNS label in lower case, and not a word that selectors use.
func ValidHostName(name string) bool {
	if slices.Contains([]string{"nobody", "everyone", "leader"}, name) {
		return false
	}
	return dnsLabel.MatchString(name)
}

// MarshalText prints the selector as String does.
func (s Selector) MarshalText() ([]byte, error) { return []byte(s.String()), nil }

// UnmarshalText parses the output of MarshalText.
func (s *Selector) UnmarshalText(text []byte) error {
	parsed, err := ParseSelector(string(text))
	*s = parsed
	return err
}
