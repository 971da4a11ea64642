package cli

import "testing"

func TestPoliciesAreComparedWithoutNewDrills(t *testing.T) {
	p := newPlanApp(t)
	p.call("policy --sizes 1MiB --out sweep", exitHeld)

	const compare = "report policies sweep "
	p.call(compare+"--interval 6h,48h --retention 3,7d --link-speed 1.5Gbit", exitHeld, "6 h 29 7 days", "MISSED", "computed at 1.5 Gbit/s")
	p.same("the drills of a comparison", len(p.jobs), "0")
	p.call(compare+"--link-speed 100Mbps --json", exitHeld, `"link_bits_per_second":100000000`)

	p.call(compare+"--link-speed 100MB", exitBroke, "such as 100Mbit")
	p.call(compare+"--interval 0s", exitBroke, "too short")
	p.call(compare+"--retention 0", exitBroke, "neither a number")
	p.call(compare+"--retention 999999999999", exitBroke, "more than 100 years")
}

func TestPolicyWarnsOfAnIntervalAboveTheRPO(t *testing.T) {
	newPlanApp(t).call("policy --interval 48h --dry-run", exitHeld, "a backup every 48 h cannot meet the RPO of 25 h")
}
