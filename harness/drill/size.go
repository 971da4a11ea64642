package drill

import (
	"cmp"
	"fmt"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// resized returns the scenario for the number of members and for the victims of the options. cluster may be nil.
func resized(s harness.Scenario, o Options, cluster *layout.Cluster) (harness.Scenario, error) {
	members := cmp.Or(o.Members, s.Given.Members)
	if cluster != nil {
		members = len(cluster.Members)
	}
	switch {
	case members != s.Given.Members && s.Given.OnlyBecause != "":
		return s, hint.ForOptions(fmt.Errorf("the scenario requires exactly %s, because %s", words.Count(s.Given.Members, "member"), s.Given.OnlyBecause), "members")
	case members < 1 || members > 9:
		return s, hint.ForOptions(fmt.Errorf("the number of members must be from 1 to 9, got %d", members), "members")
	case members < s.Given.AtLeast:
		return s, hint.ForOptions(fmt.Errorf("the scenario requires at least %d members, got %d", s.Given.AtLeast, members), "members")
	}
	s, err := withNamedVictims(s.WithMembers(members), o.Victims, cluster)
	return s, hint.ForOptions(err, "victim")
}
