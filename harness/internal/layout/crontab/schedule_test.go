package crontab

import (
	"testing"
	"time"

	. "github.com/onsi/gomega"
)

// `crontab -n` of Debian 12 refuses each of these schedules.
func TestSchedulesThatCronRefusesAreRefused(t *testing.T) {
	for schedule, want := range map[string]string{
		"0 0/6 * * *":     `1: cron rejects the hour "0/6", because a step requires an asterisk or a range, as in 0-23/6`,
		"0 0 0 * *":       `day of the month "0", because "0" is not a value from 1 to 31`,
		"0 0 1 0 *":       `month "0"`,
		"*/0 * * * *":     "a step must be a number above 0",
		"0 0 * * xyz":     `weekday "xyz"`,
		"0 0 * * sunday":  `weekday "sunday"`,
		"0 0 * * 8":       `weekday "8"`,
		"0 0-24/6 * * *":  `"24" is not a value from 0 to 23`,
		"0, * * * *":      "each list item must begin with a value",
		"0- * * * *":      `minute "0-"`,
		"0 0 * * * *":     "a schedule must have five fields",
		"@every 1h":       "neither a variable nor a valid schedule",
		"0 0 ? * *":       "neither a variable nor a valid schedule",
		"0 0 * jan-xyz *": `month "jan-xyz"`,
	} {
		_, err := Parse("/var/spool/cron/crontabs/root", schedule+" save\n")
		NewWithT(t).Expect(err).To(MatchError(ContainSubstring(want)), schedule)
	}
}

func TestLongestInterval(t *testing.T) {
	const day = 24 * time.Hour
	for lines, want := range map[string]time.Duration{
		"* * * * *":                     time.Minute,
		"*/25 * * * *":                  25 * time.Minute,
		"*/90 * * * *":                  time.Hour,
		"0~30 * * * *":                  time.Hour,
		"0 0-23/6 * * *":                6 * time.Hour,
		"0 9-17 * * *":                  16 * time.Hour,
		"@daily":                        day,
		"0 3 * * Mon-fri":               3 * day,
		"0 3 * * Mon-Sun":               day,
		"0 3 * * 6-0,3":                 3 * day,
		"5 3 * * 0":                     7 * day,
		"5 3 * * 7":                     7 * day,
		"0 0 1 * mon":                   7 * day,
		"0 0 */2 * mon":                 21 * day,
		"0 0 31 * *":                    61 * day,
		"0 0 29 feb *":                  1461 * day,
		"0 0 31 2 *":                    0,
		"0 22-2 * * *":                  0,
		"0 3 * * 1-5 save\n0 3 * * 6,0": day,
	} {
		g := NewWithT(t)
		entries, err := Parse("/var/spool/cron/crontabs/root", lines+" save\n")
		g.Expect(err).NotTo(HaveOccurred(), lines)
		g.Expect(LongestInterval(entries)).To(Equal(want), lines)
	}
}
