package gameday

import (
	"fmt"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/fixtures/browser"
	"github.com/etcd-firedrill/firedrill/fixtures/testdata/needs"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
)

// crowdedStage has a full list of goals, an RTO and the given number of members.
func crowdedStage(phase Phase, members int) Stage {
	s := stageAt(phase)
	w := &s.Wall
	w.RTO = 5 * time.Minute
	w.Commands = stageAt(Alarm).Steps
	names := harness.HostNames(1, members)
	w.Hosts[0].Members = names
	for _, name := range names[len(w.Hosts):] {
		w.Hosts = append(w.Hosts, Host{Name: name, Answers: true, Asked: w.Now})
	}
	if phase == Waiting {
		w.Invited = w.Shells
		w.LobbyEnds = time.Hour
		return s
	}

	w.Symptom = "etcd acknowledges no writes"
	w.Outage = w.Now - w.Since
	w.Recovered = check.Recovered([]harness.Check{
		check.MembersAre{Who: harness.Everyone}, check.OutageWithinLimit{Limit: w.RTO}, check.ReplicasAgree{}, check.NoAlarms{},
		check.EveryMemberServes{}, check.SurvivesOneMemberLoss{}, check.QuotaHasRoom{}, check.AsSafeAsBefore{},
		check.RestartKeepsMembers{}, check.BackupJobWorks{}, check.BackupsKept{},
	}, names)
	return s
}

func TestMembersCommandsAndRTOFitOneScreenInABrowser(t *testing.T) {
	needs.Declare(t, needs.Browser)
	w := browser.Open(t)
	w.Do(browser.Wide(1600, 900))
	for phase, rto := range map[Phase]string{Waiting: "RTO 5:00", Alarm: "RTO 5:00 exceeded"} {
		for _, members := range []int{3, 5} {
			e := newFake()
			e.stage = crowdedStage(phase, members)
			visit(w, open(t, e, "").WallURL())
			w.Shoot(fmt.Sprintf("wall-%s-%d-members", phase, members))
			w.Reads(".rto", rto)
			for table, rows := range map[string]int{"hosts": members, "commands": 3} {
				row := fmt.Sprintf("document.querySelector('[data-table=%s] tbody tr:nth-child(%d)')", table, rows)
				w.See(fmt.Sprintf("%d %s without scrolling", rows, table), row+".getBoundingClientRect().bottom <= 900")
			}
		}
	}
}
