package settings

import (
	"cmp"
	"fmt"
	"strconv"

	"github.com/etcd-firedrill/firedrill/harness"
)

// QuotaFlag is the setting that has etcd's storage quota.
const QuotaFlag = "quota-backend-bytes"

// ReducedQuotaPath is the file from which a host's agent reads the ReducedQuota at each start of etcd.
const ReducedQuotaPath = "/etc/firedrill/quota"

// Quota returns the quota for a value of QuotaFlag, which may be "". A negative quota is disabled.
func Quota(value string) int64 {
	quota, _ := strconv.ParseInt(value, 0, 64) // etcd does not start with an invalid value
	return cmp.Or(quota, harness.QuotaDefault)
}

// IsFull reports whether a database uses more than 90% of a quota.
func IsFull(size, quota int64) bool { return quota > 0 && 100*size/quota > 90 }

// ReducedQuota has the rules of a harness.ReducedQuota. The zero value reduces nothing.
type ReducedQuota harness.ReducedQuota

// ReducedQuotaOn returns the entry of a host, or the zero value.
func ReducedQuotaOn(host string, all []harness.ReducedQuota) ReducedQuota {
	for _, r := range all {
		if r.Host == host {
			return ReducedQuota(r)
		}
	}
	return ReducedQuota{}
}

// ParseReducedQuota is the inverse of Text. It returns the zero value for any other text.
func ParseReducedQuota(text string) (r ReducedQuota) {
	if _, err := fmt.Sscan(text, &r.Configured, &r.Reduced); err != nil {
		return ReducedQuota{}
	}
	return r
}

// Text returns the content of ReducedQuotaPath.
func (r ReducedQuota) Text() string { return fmt.Sprintln(r.Configured, r.Reduced) }

// InForce returns the quota with which etcd runs if its settings give this one. The reduced quota replaces each quota that
// the real database would fill. So a restart gains no space, and a quota that a recovery has raised enough applies as it is.
func (r ReducedQuota) InForce(given int64) int64 {
	if given > r.Reduced && IsFull(r.Configured, given) {
		return r.Reduced
	}
	return given
}

// MayBeBasisOf reports whether a value of QuotaFlag is a new quota that is too small to replace the reduced one. A recovery may
// have computed it from the reduced quota, or from the size of the database. The same computation might suffice in production.
func (r ReducedQuota) MayBeBasisOf(value string) bool {
	given := Quota(value)
	return value != "" && given != r.Configured && r.InForce(given) != given
}
