package option

import (
	"fmt"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// The values of --victim that are no names of hosts.
const (
	EachVictim   = "each"     // one drill for each choice
	AllVictims   = "all"      // every host at once; see drill.Options.Victims
	AllButPrefix = "all-but-" // followed by the only host that is no victim
)

// The placeholders for the hosts of a disaster.
const (
	VictimPlaceholder   = "{victim}"
	SurvivorPlaceholder = "{survivor}"
)

// assignment matches a value of --set. In its name, \= stands for an equals sign.
var assignment = lazyregexp.New(`^(?s)((?:\\=|[^=])+)=(.*)$`)

// CompleteRunbook adds the values of --set and --section to the options of a runbook.
func CompleteRunbook(o drill.RunbookOptions, set, sections []string) (drill.RunbookOptions, error) {
	if len(sections) > 0 {
		o.Section = sections[0]
		o.MoreSections = sections[1:]
	}
	for _, pair := range set {
		parts := assignment.FindStringSubmatch(pair)
		if parts == nil {
			return o, Refuse(hint.Add(fmt.Errorf("--set %q is not NAME=VALUE", pair), "--set BAD-SERVER=m3 fills in <BAD-SERVER>"), "set")
		}
		name := strings.ReplaceAll(parts[1], `\=`, "=")
		value := parts[2]
		if _, twice := o.Set[name]; twice {
			return o, Refuse(hint.Add(fmt.Errorf("--set has two values for %q", name), "pass only one value"), "set")
		}
		if o.Set == nil {
			o.Set = map[string]string{}
		}
		o.Set[name] = value
	}
	return o, nil
}
