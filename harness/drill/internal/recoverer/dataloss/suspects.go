package dataloss

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/recoverer/command"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/bastion"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// suspect is a call that can write to its host's disk, and is not yet known to have left etcd's data intact.
type suspect struct {
	step int
	by   string
	over bool
}

// maxSuspects is the maximum number of suspects tracked per host.
const maxSuspects = 100

// Before is called when a call begins. If several are under way, any of them may be the one that destroys data.
func (m *Detector) Before(c bastion.Call, step harness.StepRecord) {
	if !command.TouchesDisk(c) {
		return
	}
	m.stateMu.Lock()
	defer m.stateMu.Unlock()
	host := command.Host(c)
	if len(m.underWay[host]) < maxSuspects {
		m.underWay[host] = append(m.underWay[host], suspect{step: step.Number, by: step.By})
	}
}

// ended records that a call has ended. It stays suspect until its host was looked at.
func (m *Detector) ended(host string, step int) {
	m.stateMu.Lock()
	defer m.stateMu.Unlock()
	for i, d := range m.underWay[host] {
		m.underWay[host][i].over = d.over || d.step == step
	}
}

// dropFinishedSuspects drops a host's finished calls from the suspects. It is called once the host has been inspected, or has no data to
// lose.
func (m *Detector) dropFinishedSuspects(host string) {
	m.stateMu.Lock()
	defer m.stateMu.Unlock()
	m.underWay[host] = slices.DeleteFunc(m.underWay[host], func(d suspect) bool { return d.over })
}

// forget drops one call from the suspects.
func (m *Detector) forget(host string, step int) {
	m.stateMu.Lock()
	defer m.stateMu.Unlock()
	m.underWay[host] = slices.DeleteFunc(m.underWay[host], func(d suspect) bool { return d.step == step })
}

// suspects returns who may have changed a host, once a call has ended there: the caller, and everybody with other
// calls since the host was last looked at. during are the numbers of the calls, if there are several.
func (m *Detector) suspects(host string, step harness.StepRecord) (by string, during []int) {
	m.stateMu.Lock()
	defer m.stateMu.Unlock()
	names := []string{}
	for _, d := range m.underWay[host] {
		during = append(during, d.step)
		if !slices.Contains(names, d.by) {
			names = append(names, d.by)
		}
	}
	if len(during) < 2 {
		return step.By, nil
	}
	return strings.Join(names, " or "), during
}

// whileOthers names the other calls, "" if there were none.
func whileOthers(during []int) string {
	if len(during) == 0 {
		return ""
	}
	numbers := make([]string, len(during))
	for i, n := range during {
		numbers[i] = strconv.Itoa(n)
	}
	return fmt.Sprintf("; during the commands %s, any of which may be the cause", words.And(numbers))
}
