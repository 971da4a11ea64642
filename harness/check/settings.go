package check

import (
	"cmp"
	"fmt"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/settings"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// AsSafeAsBefore holds when no protection is gone or weaker, no setting was dropped, the members agree where they must, and
// users and roles have the same permissions. In system containers, etcd must be supervised as well as before, and no additional
// user may have access to its keys and data.
type AsSafeAsBefore struct {
	none
	// Expected are the intended changes: NAME, NAME=VALUE, or NAME= for a setting that is dropped.
	Expected []string
}

// Name returns "as-safe-as-before".
func (AsSafeAsBefore) Name() string { return "as-safe-as-before" }

// Claim returns the statement that is true if the check passes.
func (AsSafeAsBefore) Claim() string {
	return "etcd's settings, users and roles protect the cluster as well as before the disaster"
}

// Judge compares the settings before the disaster with those at the end, and with those after the restarts.
func (c AsSafeAsBefore) Judge(ev *harness.Evidence) harness.Result {
	s := ev.Settings
	if len(s.Before.Members) == 0 || s.Before.Auth == nil {
		return notSeen("the settings before the disaster are unknown")
	}
	if stoppedAtComplication(ev) {
		return c.judgeAfterStop(ev)
	}

	changes := settings.Compare(s, c.Expected)
	members, missing := finalViews(ev, ev.Hosts)
	for _, v := range members {
		if s.After.Members[v.Host] == nil {
			missing = append(missing, "the settings of etcd on "+v.Host+" are unknown")
		}
		_, before := s.Before.Hosts[v.Host]
		if _, after := s.After.Hosts[v.Host]; before != after {
			missing = append(missing, "the service configuration and files of etcd on "+v.Host+" could not be read")
		}
	}
	if s.After.Auth == nil {
		missing = append(missing, "users and roles could not be read")
	}
	harmful, doubts := withoutComputedQuotas(ev, settings.Harmful(changes))
	return conclude(describeHarm(harmful), append(missing, doubts...), "%s to settings, with no unintended loss of protection", words.Count(len(changes), "change"))
}

// describeHarm describes changes that make the cluster less safe.
func describeHarm(harmful []harness.Change) (harm []string) {
	for _, change := range harmful {
		text := fmt.Sprintf("%s was %s and is now %s: %s", change.Setting, cmp.Or(change.Before, "absent"), cmp.Or(change.After, "absent"), change.Harm)
		if len(change.Members) > 0 {
			text = "on " + words.And(change.Members) + ", " + text
		}
		harm = append(harm, text)
	}
	return harm
}
