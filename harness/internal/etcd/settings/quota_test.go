package settings

import "testing"

func TestAReducedQuotaAppliesUntilTheSettingIsRaised(t *testing.T) {
	const mib, gib = 1 << 20, 1 << 30
	reduced := ParseReducedQuota(ReducedQuota{Configured: 4 * gib, Reduced: 50 * mib}.Text())
	for name, c := range map[string]struct{ given, want int64 }{
		"unchanged":                {4 * gib, 50 * mib},
		"dropped":                  {Quota(""), 50 * mib},
		"raised by 5%":             {4*gib + 200*mib, 50 * mib},
		"raised by 25%":            {5 * gib, 5 * gib},
		"twice the reported quota": {100 * mib, 50 * mib},
		"below the reduced quota":  {mib, mib},
		"disabled":                 {-1, -1},
	} {
		if got := reduced.InForce(c.given); got != c.want {
			t.Errorf("%s: got a quota of %d, want %d", name, got, c.want)
		}
		if got := ParseReducedQuota("").InForce(c.given); got != c.given {
			t.Errorf("%s, without a reduction: got a quota of %d, want %d", name, got, c.given)
		}
	}
}
