package userjob

import (
	"context"
	"errors"
	"os/exec"
	"testing"
	"time"

	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout/crontab"
)

const day = 24 * time.Hour

// analyzeHere runs this machine's systemd-analyze, which only computes.
func analyzeHere(ctx context.Context, args ...string) (string, int, error) {
	cmd := exec.CommandContext(ctx, "systemd-analyze", args...)
	cmd.Env = []string{"TZ=UTC", "LC_ALL=C"}
	output, err := cmd.Output()
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		return string(output), exit.ExitCode(), nil
	}
	return string(output), 0, err
}

func TestTimerIntervalFollowsSystemd(t *testing.T) {
	if _, err := exec.LookPath("systemd-analyze"); err != nil {
		t.Skip(err)
	}
	for name, c := range map[string]struct {
		timer layout.Timer
		want  time.Duration
	}{
		"weekly":              {layout.Timer{Calendar: []string{"weekly"}}, 7 * day},
		"working days":        {layout.Timer{Calendar: []string{"Mon..Fri 03:00 Europe/Berlin"}}, 3 * day},
		"two events":          {layout.Timer{Calendar: []string{"Mon..Fri *:*", "Sat,Sun 12:00"}}, day},
		"a month is left out": {layout.Timer{Calendar: []string{"*-1..7,9..12-* 00/6:00"}}, 31*day + 6*time.Hour},
		"a day is left out":   {layout.Timer{Calendar: []string{"Mon..Sat *:*"}}, day + time.Minute},
		"a random delay":      {layout.Timer{Calendar: []string{"daily"}, RandomDelay: "30m"}, day + 30*time.Minute},
		"after each run":      {layout.Timer{Calendar: []string{"weekly"}, AfterStart: []string{"1h 30min"}}, 90 * time.Minute},
		"one invalid event":   {layout.Timer{Calendar: []string{"every day"}, AfterEnd: []string{"6h"}}, 6 * time.Hour},
		"invalid":             {layout.Timer{Calendar: []string{"0 3 * * *"}, RandomDelay: "5m"}, 0},
		"in the past":         {layout.Timer{Calendar: []string{"2020-*-* 03:00"}}, 0},
		"infinite":            {layout.Timer{AfterStart: []string{"infinity"}}, 0},
		"only at boot":        {layout.Timer{}, 0},
	} {
		got, known, err := timerInterval(t.Context(), c.timer, analyzeHere)
		if got != c.want || !known || err != nil {
			t.Errorf("%s: got %v, known %v, error %v; want %v", name, got, known, err, c.want)
		}
	}
}

func TestATimerThatCannotBeReadIsNotBlamed(t *testing.T) {
	notFound := func(context.Context, ...string) (string, int, error) { return "", 127, nil }
	refuses := func(context.Context, ...string) (string, int, error) { return "", exitOfBadValue, nil }
	for event, analyze := range map[string]analyzer{"daily": notFound, "%i": refuses} {
		if _, known, err := timerInterval(t.Context(), layout.Timer{Calendar: []string{event}}, analyze); known || err != nil {
			t.Errorf("%s: got known %v and error %v, want neither", event, known, err)
		}
	}
}

func TestCronIntervalsTellCommandsApart(t *testing.T) {
	g := NewWithT(t)
	entries, err := crontab.Parse("/etc/cron.d/etcd", "0 3 * * 1-5 root save\n0 3 * * 6,0 root save\n0 3 * * 0 root upload\n")
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(cronIntervals(entries)).To(ConsistOf(day, day, 7*day))
}

func TestScheduleCombinesCronOnAllHosts(t *testing.T) {
	g := NewWithT(t)
	var hosts []scheduledHost
	for _, hour := range []string{"0", "8", "16"} {
		entries, err := crontab.Parse("/etc/cron.d/etcd", "0 "+hour+" * * * root save\n")
		g.Expect(err).NotTo(HaveOccurred())
		hosts = append(hosts, scheduledHost{job: &layout.HostJob{Entries: entries}})
	}
	g.Expect(scheduleOnHosts(t.Context(), &layout.BackupJob{}, cron{}, hosts)).To(And(HaveField("Interval", 8*time.Hour), HaveField("RarestInterval", day)))
}

func TestScheduleCombinesTimersOnAllHosts(t *testing.T) {
	if _, err := exec.LookPath("systemd-analyze"); err != nil {
		t.Skip(err)
	}
	g := NewWithT(t)
	var hosts []scheduledHost
	for _, event := range []string{"00:00", "12:00", "%i"} {
		job := &layout.HostJob{Timer: layout.Timer{Calendar: []string{event}, RandomDelay: "1h"}}
		hosts = append(hosts, scheduledHost{job: job, analyze: analyzeHere})
	}
	g.Expect(scheduleOnHosts(t.Context(), &layout.BackupJob{}, &timer{}, hosts[:2])).To(And(
		HaveField("Interval", 13*time.Hour), HaveField("RarestInterval", 25*time.Hour), HaveField("RandomDelay", time.Hour),
	))
	g.Expect(scheduleOnHosts(t.Context(), &layout.BackupJob{Starter: true}, &timer{}, hosts[:2])).To(HaveField("RarestInterval", 13*time.Hour))
	g.Expect(scheduleOnHosts(t.Context(), &layout.BackupJob{}, &timer{}, hosts[1:])).To(BeNil(), "one timer cannot be read")
}
