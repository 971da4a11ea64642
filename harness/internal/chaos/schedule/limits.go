package schedule

import (
	"errors"
	"fmt"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/chaos/faultkind"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// Limits restricts schedules to those that the hosts can run. The zero value allows everything except upgrades.
type Limits struct {
	Members      int   // the cluster size; 0 lets each schedule choose
	NoNetwork    error // why network faults are unavailable, or nil
	NoDisk       error // why disk faults are unavailable, or nil
	TwoVersions  bool
	Applications bool     // the hosts may store application data in addition to etcd's
	Without      []string // kinds that the user leaves out
}

// WhyNot returns why no schedule can have events of this kind, "" if one can.
func (l Limits) WhyNot(kind string) (reason string) {
	k, _ := faultNamed(kind)
	switch needs := harness.NeededBy(k.Fault); {
	case slices.Contains(l.Without, kind):
		return "excluded by --without"
	case k.Repair == faultkind.Replace && slices.Contains(l.Without, ReplaceMember), kind == ReplaceWithLearner && slices.Contains(l.Without, PromoteLearner):
		return "its required follow-up event is excluded by --without"
	case kind == loseHost && l.Applications:
		return "it would also destroy your applications' data"
	case l.Members != 0 && l.Members < minMembers(kind):
		return fmt.Sprintf("at least %d members are needed", minMembers(kind))
	case kind == Upgrade && !l.TwoVersions:
		return "it requires the process runtime and two etcd versions: --etcd-bin OLD --etcd-bin NEW"
	case kind == PromoteLearner:
		return l.WhyNot(ReplaceWithLearner)
	case needs.Network && l.NoNetwork != nil:
		reason, _ = hint.Cut(l.NoNetwork.Error())
	case needs.Disk && l.NoDisk != nil:
		reason, _ = hint.Cut(l.NoDisk.Error())
	}
	return reason
}

// Validate returns an error if no schedule can be generated within the limits.
func (l Limits) Validate() error {
	for _, kind := range l.Without {
		if err := checkKind(kind); err != nil {
			return fmt.Errorf("--without: %w", err)
		}
	}
	switch {
	case l.Members < 0 || l.Members > maxMembers:
		return fmt.Errorf("--members must be from 1 to %d, got %d", maxMembers, l.Members)
	case slices.Contains(l.Without, Repair):
		return errors.New("--without cannot exclude repair, because every fault must be repaired")
	case len(l.drawable()) == 0:
		return errors.New("--without excludes every fault and operation that can run here")
	}
	return nil
}

// drawable returns the allowed event kinds that do not depend on an earlier event.
func (l Limits) drawable() []string {
	return slices.DeleteFunc(Kinds(), func(kind string) bool { return kind == Repair || kind == PromoteLearner || l.WhyNot(kind) != "" })
}
