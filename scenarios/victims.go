package scenarios

import (
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// offer sets the possible victims of a disaster, and returns the selected victims. usual is the index of the default.
func offer(s *harness.Scenario, choices []harness.Victims, usual int) harness.Victims {
	s.Choices = choices
	if s.Victims.Hosts == nil {
		s.Victims = choices[usual]
	}
	return s.Victims
}

// strikeAll selects all hosts as victims.
func strikeAll(s *harness.Scenario) harness.Victims {
	return offer(s, []harness.Victims{{Hosts: s.Given.Hosts()}}, 0)
}

// strikeOne offers each of at least three members as the victim. The default is the third.
func strikeOne(s *harness.Scenario, predicate string) (victim string) {
	s.Given.AtLeast = 3
	hosts := harness.HostNames(1, max(s.Given.Members, s.Given.AtLeast))
	var choices []harness.Victims
	for _, host := range hosts {
		choices = append(choices, harness.Victims{Hosts: []string{host}, Survivor: allBut(hosts, host)[0], Subject: host, Predicate: predicate})
	}
	return offer(s, choices, 2).Subject
}

// spareOne offers each member as the only survivor. The default is the first. A single-member cluster has no survivor.
func spareOne(s *harness.Scenario) harness.Victims {
	hosts := s.Given.Hosts()
	if len(hosts) < 2 {
		return strikeAll(s)
	}
	var choices []harness.Victims
	for _, host := range hosts {
		choices = append(choices, harness.Victims{Hosts: allBut(hosts, host), Survivor: host, Subject: host, Predicate: "survives"})
	}
	return offer(s, choices, 0)
}

// stopInTurn offers the victims for a disaster that stops the members one after another, by default starting with the first.
// The victims are the minority that stops first and misses the latest writes. With fewer than three members, all hosts are
// victims.
func stopInTurn(s *harness.Scenario) harness.Victims {
	hosts := s.Given.Hosts()
	if len(hosts) < 3 {
		return strikeAll(s)
	}
	var choices []harness.Victims
	for first := range hosts {
		order := slices.Concat(hosts[first:], hosts[:first])
		last := order[len(order)-1]
		choices = append(choices, harness.Victims{Hosts: order[:(len(order)-1)/2], Survivor: last, Subject: last, Predicate: "has the newest data"})
	}
	return offer(s, choices, 0)
}

func allBut(hosts []string, left string) []string {
	return slices.DeleteFunc(slices.Clone(hosts), func(host string) bool { return host == left })
}

func hostsWithout(hosts, these []string) []string {
	return slices.DeleteFunc(slices.Clone(hosts), func(host string) bool { return slices.Contains(these, host) })
}

// The sizes of the clusters in which the user may choose how many hosts are lost. No drill has more members.
const (
	minForSeveralLosses = 5
	maxMembers          = 9
)

// lossesOf returns each set of lost hosts for which fits is true. It gets the numbers of hosts that are lost and left.
func lossesOf(hosts []string, fits func(lost, left int) bool) (choices []harness.Victims) {
	if len(hosts) < minForSeveralLosses || len(hosts) > maxMembers {
		return nil
	}
	for set := range 1 << len(hosts) { // one bit for each host
		var lost []string
		for i, host := range hosts {
			if set&(1<<i) != 0 {
				lost = append(lost, host)
			}
		}
		if left := hostsWithout(hosts, lost); fits(len(lost), len(left)) {
			choices = append(choices, harness.Victims{Hosts: lost, Survivor: left[0], Subject: words.And(lost), Predicate: "are lost"})
		}
	}
	return choices
}

// lossOfAll returns the choice that leaves no host.
func lossOfAll(hosts []string) harness.Victims {
	return harness.Victims{Hosts: hosts, Subject: "every host", Predicate: "is lost"}
}
