package drill

import (
	"fmt"

	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// OptionRule says that an option needs another one, or excludes others. Options have the names of their flags.
type OptionRule struct {
	Option   string
	Needs    string
	Excludes []string
	Reason   string // follows "because"

	hint string // for a missing option
}

// OptionRules returns the rules that Validate enforces for every scenario.
func OptionRules() []OptionRule {
	return []OptionRule{
		{Option: "preload-from", Excludes: []string{"preload-keys"}, Reason: "both set the cluster's initial data"},
		{Option: "complication", Excludes: []string{"interrupt"}, Reason: "they evaluate the recovery by different rules"},
		{Option: "twice", Excludes: []string{"complication", "interrupt"}, Reason: "such a recovery may leave the cluster incomplete"},
		{Option: "twice", Needs: "cluster", Reason: "the disaster can be repeated only in system containers",
			hint: "add --cluster systemd, --cluster kubeadm or --cluster DIR"},
		{Option: "replacement", Needs: "cluster", Reason: "only system containers are replaced before the recovery begins",
			hint: "add --cluster systemd, --cluster kubeadm or --cluster DIR"},
	}
}

// checkRules returns an error for the first of OptionRules that the options break.
func (o Options) checkRules() error {
	isSet := map[string]bool{
		"cluster":      o.Cluster != "",
		"complication": o.Complication != "",
		"interrupt":    o.Interrupt.Step > 0,
		"preload-from": o.PreloadFrom != "",
		"preload-keys": o.PreloadKeys > 0,
		"replacement":  o.Replacement != "",
		"twice":        o.Twice,
	}
	for _, rule := range OptionRules() {
		if !isSet[rule.Option] {
			continue
		}
		if rule.Needs != "" && !isSet[rule.Needs] {
			return rule.refuse("requires", rule.Needs, rule.hint)
		}
		for _, other := range rule.Excludes {
			if isSet[other] {
				return rule.refuse("cannot be combined with", other, "remove one of them")
			}
		}
	}
	return nil
}

func (r OptionRule) refuse(relation, other, advice string) error {
	err := fmt.Errorf("--%s %s --%s, because %s", r.Option, relation, other, r.Reason)
	return hint.ForOptions(hint.Add(err, "%s", advice), r.Option, other)
}
