package settings

import (
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// firewall is the setting name under which changes to firewall rules are reported.
const firewall = "firewall"

var (
	jump    = lazyregexp.New(`\b(?:jump|goto) ([^\s,]+)`)
	quoted  = lazyregexp.New(`(comment|prefix) "[^"]*"`)
	blocks  = lazyregexp.New(`(^|[ "])(drop|reject|REJECT)($|[ ,"])`)
	admits  = lazyregexp.New(` (accept|return)($|[ ,])`)
	counter = lazyregexp.New(`\bcounter( packets \d+ bytes \d+)? ?`)
)

// OfFirewall returns harness.HostSettings.Firewall from the output of `nft --stateless list ruleset`, which has the rules
// of iptables too. It leaves out chains that no packet reaches, and Docker's own rules.
func OfFirewall(ruleset string) (inForce []string) {
	type chain struct{ table, name string }
	var at chain
	var reached []chain
	rules := map[chain][]string{}
	for line := range strings.Lines(ruleset) {
		line = strings.TrimSpace(line)
		switch first, rest, _ := strings.Cut(strings.TrimSuffix(line, " {"), " "); {
		case first == "table":
			at = chain{table: rest}
		case first == "chain":
			at.name = rest
		case first == "}":
			at.name = ""
		case at.name == "", line == "":
		case first == "type": // the chain has a hook
			reached = append(reached, at)
			if strings.Contains(line, "policy drop") {
				rules[at] = append(rules[at], "policy drop")
			}
		default:
			rules[at] = append(rules[at], counter.ReplaceAllString(line, ""))
		}
	}
	for i := 0; i < len(reached); i++ { // reached grows
		from := reached[i]
		for _, rule := range rules[from] {
			if !isDockers(from.name, rule) {
				inForce = append(inForce, from.table+" "+from.name+": "+rule)
			}
			for _, to := range jump.FindAllStringSubmatch(rule, -1) {
				if next := (chain{from.table, to[1]}); !slices.Contains(reached, next) {
					reached = append(reached, next)
				}
			}
		}
	}
	return inForce
}

// dockersRule matches a rule for one of Docker's bridges, or one that leads to its chains.
var dockersRule = lazyregexp.New(`"(docker0|br-[0-9a-f]{12})"|jump DOCKER`)

// isDockers reports whether dockerd manages a rule for its networks and containers. The DOCKER-USER chain is for the user's
// rules: see docs.docker.com/engine/network/packet-filtering-firewalls.
func isDockers(chain, rule string) bool {
	switch {
	case chain == "DOCKER-USER":
		return rule == "return"
	case strings.HasPrefix(chain, "DOCKER-ISOLATION-"):
		return true
	}
	return !hasVerdict(rule, blocks) && (dockersRule.MatchString(rule) || isHairpin(rule))
}

// isHairpin reports whether a rule is for packets from an address to itself. Docker adds one for each published port.
func isHairpin(rule string) bool {
	_, rest, _ := strings.Cut(rule, "ip saddr ")
	source, rest, _ := strings.Cut(rest, " ")
	return strings.HasPrefix(rest, "ip daddr "+source+" ")
}

// firewall records the rules that were added to or removed from a host. A change to a drop or reject rule is harmful. If the
// host already had such a rule, a change to an accept or return rule is harmful too.
func (c *comparison) firewall(host string, before, after []string) {
	hadFilter := slices.ContainsFunc(before, func(rule string) bool { return hasVerdict(rule, blocks) })
	record := func(change harness.Change, ifItBlocks, ifItAdmits string) {
		change.Setting = firewall
		change.Members = []string{host}
		change.Expected = slices.Contains(c.expected, firewall)
		switch rule := change.Before + change.After; {
		case hasVerdict(rule, blocks):
			change.Harm = ifItBlocks
		case hadFilter && hasVerdict(rule, admits):
			change.Harm = ifItAdmits
		}
		c.merge(change)
	}
	for _, rule := range after {
		if !slices.Contains(before, rule) {
			record(harness.Change{After: rule}, "this rule still blocks traffic", "this rule lets more traffic in")
		}
	}
	for _, rule := range before {
		if !slices.Contains(after, rule) {
			record(harness.Change{Before: rule}, "this rule no longer protects the host", "traffic that this rule allowed may now be blocked")
		}
	}
}

func hasVerdict(rule string, verdict *lazyregexp.Regexp) bool {
	return verdict.MatchString(quoted.ReplaceAllString(rule, ""))
}
