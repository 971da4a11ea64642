package check

import (
	"fmt"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/settings"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// Expectation is the expected result of a user's runbook, if that differs from the scenario's own procedure. Fields that are
// not set leave the scenario's required checks as they are.
type Expectation struct {
	Members   []string // hosts that should be members, and no others; nil keeps the scenario's default
	ClusterID string   // "kept" or "new"; "" keeps the scenario's default
	// Loss is the permitted loss: "none"; "snapshot": everything since the newest backup; "survivor=HOST": everything that HOST
	// did not have. If it is empty, the scenario decides.
	Loss string
	// Settings are the intended changes of settings, users and roles: see AsSafeAsBefore.Expected.
	Settings []string
}

// lossPromises are the required checks about loss. A scenario has one of them.
var lossPromises = []string{NothingLost{}.Name(), CutAtSnapshot{}.Name(), CutAtSurvivor{}.Name()}

// opensPorts matches the intended changes that let in clients without credentials.
var opensPorts = lazyregexp.New(`^-*(listen-(client|client-http|peer)-urls=.*http://|(peer-)?trusted-ca-file=$|((peer-)?client-cert-auth|auth)(=|=false)?$)`)

// mayNameHost matches a host's name, alias or address. A drill resolves it, and refuses it if no host has it.
var mayNameHost = lazyregexp.New(`^\w[\w.-]*$`)

// Of returns the required checks of a scenario, changed by the expectation. The error names an invalid value.
func (e Expectation) Of(promises []harness.Check) ([]harness.Check, error) {
	out := slices.Clone(promises)
	if len(e.Members) > 0 {
		for _, name := range e.Members {
			if !mayNameHost.MatchString(name) {
				return nil, fmt.Errorf("invalid expected member %q: it must be the name or the address of a host", name)
			}
		}
		out = adaptMemberReplaced(replaceCheck(out, MembersAre{Who: harness.Hosts(e.Members...)}, MembersAre{}.Name()), e.Members)
	}

	for _, setting := range e.Settings {
		if err := settings.Validate(setting); err != nil {
			return nil, err
		}
		out = replaceCheck(out, AsSafeAsBefore{Expected: e.Settings}, AsSafeAsBefore{}.Name())
		if opensPorts.MatchString(setting) {
			out = slices.DeleteFunc(out, func(c harness.Check) bool { return c.Name() == CredentialsRequired{}.Name() })
		}
	}

	switch e.ClusterID {
	case "":
		// The scenario's required check stays.
	case "kept", "new":
		out = replaceCheck(out, ClusterID{Kept: e.ClusterID == "kept"}, ClusterID{}.Name())
	default:
		return nil, fmt.Errorf("invalid expected cluster ID %q: must be kept or new", e.ClusterID)
	}

	host, survivor := strings.CutPrefix(e.Loss, "survivor=")
	switch {
	case e.Loss == "":
		// The scenario's required check stays.
	case e.Loss == "none":
		out = replaceCheck(out, NothingLost{}, lossPromises...)
	case e.Loss == "snapshot":
		out = replaceCheck(out, CutAtSnapshot{}, lossPromises...)
	case survivor && mayNameHost.MatchString(host):
		out = replaceCheck(out, CutAtSurvivor{Host: host}, lossPromises...)
	default:
		return nil, fmt.Errorf("invalid expected loss %q: must be none, snapshot or survivor=HOST", e.Loss)
	}
	return out, nil
}

// adaptMemberReplaced adapts MemberReplaced to the expected members: the new member has the old name only if that
// name is among them. It modifies checks in place.
func adaptMemberReplaced(checks []harness.Check, members []string) []harness.Check {
	for i, c := range checks {
		if replaced, ok := c.(MemberReplaced); ok {
			replaced.Elsewhere = !slices.Contains(members, replaced.Host)
			checks[i] = replaced
		}
	}
	return checks
}

// replaceCheck replaces the first check that has one of these names, and drops the others that have one. If there is no such
// check, it appends the replacement.
func replaceCheck(checks []harness.Check, with harness.Check, names ...string) []harness.Check {
	out := make([]harness.Check, 0, len(checks)+1)
	placed := false
	for _, c := range checks {
		switch {
		case !slices.Contains(names, c.Name()):
			out = append(out, c)
		case !placed:
			out = append(out, with)
			placed = true
		}
	}
	if !placed {
		out = append(out, with)
	}
	return out
}
