package limits

import (
	"strconv"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
)

// Reports of older versions have their limits only in the text of their findings. These patterns match the wording of those
// versions.
var (
	statedLimit   = lazyregexp.New(`the limit is ([^\s,;]+)`)
	statedMinimum = lazyregexp.New(`the minimum is (\d+)`)
	statedMember  = lazyregexp.New(`\], and (.+) is expected$`)
	statedProgram = lazyregexp.New(`^(.+?)(?: exited with status 0$| did not exit within |: .*; its last line: )`)
)

// parseRTO returns the duration at the end of the outage check's claim, or 0.
func parseRTO(r reports.Report) time.Duration {
	f := lists.Find(r.Findings, func(f harness.Finding) bool { return f.Check == outageCheck })
	if f == nil {
		return 0
	}
	limit, _ := time.ParseDuration(f.Claim[strings.LastIndex(f.Claim, " ")+1:]) // 0 if the claim does not end with a duration
	return limit
}

// parseRehearsalLimits returns the limits that the findings state. The others are zero.
func parseRehearsalLimits(findings []harness.Finding) reports.RehearsalLimits {
	details := map[string]string{}
	for _, f := range findings {
		details[f.Check] = f.Detail
	}

	firstGroup := func(match []string) string {
		if match == nil {
			return ""
		}
		return match[1]
	}
	limit := func(check string) int64 {
		d, _ := time.ParseDuration(firstGroup(statedLimit.FindStringSubmatch(details[check])))
		return (d + time.Millisecond - 1).Milliseconds()
	}
	minimum := func(check string) int64 {
		n, _ := strconv.ParseInt(firstGroup(statedMinimum.FindStringSubmatch(details[check])), 10, 64)
		return n
	}

	return reports.RehearsalLimits{
		MaxRestoreTime: limit("within-rto"),
		MaxAge:         limit("young-enough"),
		MinKeys:        minimum("enough-keys"),
		MinRevision:    minimum("revision-reached"),
		Member:         firstGroup(statedMember.FindStringSubmatch(details["right-cluster"])),
		Verify:         firstGroup(statedProgram.FindStringSubmatch(details["verified-by-program"])),
		SkipHashCheck:  strings.Contains(details["snapshot-whole"], "with --skip-hash-check a checksum is not required"),
	}
}
