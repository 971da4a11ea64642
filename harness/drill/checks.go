package drill

import (
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/words"
	"github.com/etcd-firedrill/firedrill/reports"
)

// checks are the checks of a drill. Only this file chooses them: checksOfPlan before the drill, and checksAfter when the
// recovery's outcome is known. testdata/checks.txt has their results.
type checks struct {
	premises, promises, hazards []harness.Check
	leftOut                     []reports.LeftOutCheck
}

// checksOf returns a copy of a scenario's checks.
func checksOf(s *harness.Scenario) checks {
	return checks{premises: slices.Clone(s.Premises), promises: slices.Clone(s.Promises), hazards: slices.Clone(s.Hazards)}
}

// assignTo replaces a scenario's checks. It writes no other field, because a running drill reads those in other goroutines.
func (c checks) assignTo(s *harness.Scenario) {
	s.Premises = c.premises
	s.Promises = c.promises
	s.Hazards = c.hazards
}

// checksOfPlan returns the checks of a plan. written is its scenario before the number of members was changed.
func checksOfPlan(p plan, written harness.Scenario, o Options) checks {
	c := checksOf(&p.scenario)
	for _, promise := range written.Promises {
		if !hasCheck(c.promises, promise) {
			c.leaveOut("the cluster has "+words.Count(len(p.hosts), "member"), promise)
		}
	}

	if o.Kubernetes {
		c.addForKubernetes(p.scenario.OnKubernetes)
	} else {
		c.leaveOut("no control plane runs without --kubernetes", p.scenario.OnKubernetes...)
	}
	if o.Kubernetes && p.layout != nil {
		c.addForNodes()
	}

	c.promises = append(c.promises, o.Promises...)
	c.removeInapplicable(p)

	if p.kind.manual {
		c.addForManualRecovery(p.scenario)
	}
	if p.kind.manual && len(p.hosts) == 1 {
		c.hazards = append(c.hazards, check.PeerURLKept{})
	}
	if len(p.applications()) > 0 {
		c.addForApplications(p.scenario)
	}
	if p.kind.gameDay {
		c.addForTeam()
	}

	if p.kind.manual || p.layout != nil {
		c.premises = append(c.premises, check.EtcdWasObserved{})
	}
	if p.layout != nil {
		c.adaptToRealHosts(p.layout)
	}
	if p.layout != nil && p.layout.Job != nil && p.scenario.Backups.Every > 0 {
		c.promises = append([]harness.Check{check.BackupJobDelivers{}, check.BackupSurvives{}}, c.promises...)
	}
	c.addHazardsOfLuck(p)

	if p.complication != nil {
		c.premises = append(c.premises, check.ComplicationStruck{})
	}
	if p.complication != nil || p.interruption != nil {
		c.adaptToTrouble(p.scenario, o.Strict)
	}
	return c
}

// leaveOut records why a drill lacks some checks.
func (c *checks) leaveOut(reason string, these ...harness.Check) {
	for _, one := range these {
		c.leftOut = append(c.leftOut, reports.LeftOutCheck{Name: one.Name(), Reason: reason})
	}
}

// addForKubernetes adds the checks of Kubernetes: those that the scenario promises, and the rest as hazards.
func (c *checks) addForKubernetes(promised []harness.Check) {
	c.promises = append(c.promises, promised...)
	c.hazards = append(c.hazards, without(check.OfKubernetes(), promised...)...)
}

// addForNodes adds the promises of real nodes. A recovery that must lose nothing must keep Kubernetes' objects too.
func (c *checks) addForNodes() {
	c.promises = append(c.promises, check.OfNodes()...)
	if kept := (check.ObjectsKept{}); hasCheck(c.promises, check.NothingLost{}) && hasCheck(c.hazards, kept) {
		c.promises = append(c.promises, kept)
		c.hazards = without(c.hazards, kept)
	}
}

// addForApplications adds the checks of the applications that cluster.yaml declares.
func (c *checks) addForApplications(s harness.Scenario) {
	c.premises = append(c.premises, check.ApplicationsWorked{})
	work := check.ApplicationsWork{}
	survive := check.ApplicationsSurviveReboot{}
	switch {
	case hasCheck(c.promises, check.ProcedureRefused{}):
		c.leaveOut("the recovery is expected to refuse to run", work, survive)
	case slices.Contains(trialsOf(s), survive.Needs()[0]):
		c.promises = append(c.promises, work, survive)
	default:
		c.promises = append(c.promises, work)
		c.leaveOut("the scenario has no power failure after the recovery", survive)
	}
}

// removeInapplicable removes the promises about TLS or a backup job that the cluster does not have before the strike.
func (c *checks) removeInapplicable(p plan) {
	for _, promise := range c.promises {
		if reason := inapplicable(promise, p); reason != "" {
			c.promises = without(c.promises, promise)
			c.leaveOut(reason, promise)
		}
	}
}

const takesNoBackups = "the scenario takes no backups"

// inapplicable returns why a promise does not apply to a plan, "" if it does.
func inapplicable(promise harness.Check, p plan) string {
	s := p.scenario
	switch promise.(type) {
	case check.CertificatesValid:
		if p.layout != nil && !strings.HasPrefix(p.layout.Members[0].ClientURL, "https:") {
			return "the cluster's clients do not use TLS"
		}
	case check.CredentialsRequired:
		secured := func(m layout.Member) bool { return strings.Contains(m.ClientURL+m.PeerURL, "https:") }
		if s.Given.TLS == (harness.TLSFiles{}) && (p.layout == nil || !slices.ContainsFunc(p.layout.Members, secured)) {
			return "the cluster does not use TLS"
		}
		if s.AtBirth {
			return "no cluster exists before the fault"
		}
	case check.BackupJobWorks:
		if s.Backups.Every == 0 {
			return takesNoBackups
		}
		if s.Backups.Dies > 0 {
			return "the backup job stops working in this scenario"
		}
	}
	return ""
}

// addForManualRecovery adds the checks of a runbook or a team. Such a recovery can reach the backups, write manifests of
// its own, stop components and leave programs running, and it gives reasons in its own words.
func (c *checks) addForManualRecovery(s harness.Scenario) {
	for i, promise := range c.promises {
		if refused, is := promise.(check.ProcedureRefused); is {
			refused.Because = ""
			c.promises[i] = refused
		}
	}

	c.promises = append(without(c.promises, check.ComponentsRunning{}), check.ManifestsSound{}, check.NothingLeftRunning{}, check.ComponentsRunning{})
	c.hazards = append(c.hazards, check.EndpointsComplete{})

	switch {
	case hasCheck(c.promises, check.BackupsKept{}):
		// The scenario promises it already.
	case s.Backups.Every == 0:
		c.leaveOut(takesNoBackups, check.BackupsKept{})
	default:
		c.promises = append(c.promises, check.BackupsKept{})
	}
}

// addHazardsOfLuck adds the hazards with which a recovery holds in this drill, and may fail in the next disaster.
func (c *checks) addHazardsOfLuck(p plan) {
	several := len(p.hosts) > 1
	if several && hasCheck(c.promises, check.BackupSurvives{}) && hasCheck(c.premises, check.HostsWereLost{}) {
		c.hazards = append(c.hazards, check.BackupsSpread{})
	}
	if p.kind == byRunbook && p.layout != nil {
		c.hazards = append(c.hazards, check.StoppedBeforeRestore{})
	}
	if several && p.kind.manual && !p.scenario.AtBirth {
		c.hazards = append(c.hazards, check.WipedMembersReplaced{})
	}
}

// addForTeam adds faults-healed, because the facilitator can impair a host in any scenario. It is always the last promise,
// because its place on the wall must not give a surprise away.
func (c *checks) addForTeam() {
	c.promises = append(without(c.promises, check.FaultsHealed{}), check.FaultsHealed{})
}

// adaptToRealHosts sets the parameters that differ on real hosts, and adds the checks of their authentication.
func (c *checks) adaptToRealHosts(cluster *layout.Cluster) {
	if cluster.Auth != nil && !hasCheck(c.promises, check.ProcedureRefused{}) {
		c.promises = append(c.promises, check.UsersBind{})
		c.hazards = append(c.hazards, check.OldTokensWork{})
	}

	for i, promise := range c.promises {
		switch promise := promise.(type) {
		case check.ManifestsSound:
			c.promises[i] = check.ManifestsSound{Units: cluster.Supervisor == layout.Systemd, Containers: cluster.Supervisor == layout.Docker}
		case check.MembersAre:
			if acceptsEveryone(promise) { // there are no spare hosts
				c.promises[i] = check.MembersAre{Who: harness.Everyone}
			}
		}
	}
}

// acceptsEveryone reports whether the members may be on the hosts on which the cluster was created.
func acceptsEveryone(c check.MembersAre) bool {
	return c.Who.String() == harness.Everyone.String() || c.Or.String() == harness.Everyone.String()
}

// adaptToTrouble sets the checks of a recovery that is interrupted, or has a complication.
func (c *checks) adaptToTrouble(s harness.Scenario, strict bool) {
	if !strict { // a drill without trouble shows them, and their trials take long
		c.leaveOut("with an interruption or a complication, hazards are checked only with --strict", c.hazards...)
		c.hazards = nil
	}
	if !s.AtBirth { // a cluster that is struck at its creation has no data
		c.promises = append(c.promises, check.DataStillThere{OnDisks: hasCheck(c.promises, check.NothingLost{})})
	}
}

// outcome is a way in which a recovery or a drill can end, and which changes the checks.
type outcome int

const (
	stoppedItself       outcome = iota // it met a complication, and stopped by itself
	wasStopped                         // it met a complication, and the deadline or the facilitator ended it
	completedOnFullDisk                // it completed although a disk was full
	noMemberToSpare                    // it completed without an unreachable host, and fewer than three members live
	machineTooBusy                     // the drill was broken off, because this machine missed a deadline
	machinesLacked                     // it failed or hung, because the machines lack something or were starved
	backupJobFailed                    // the drill ended before the strike, because the user's job left no backup
	applicationFailed                  // the drill ended before the strike, because an application did not work
	neverBooted                        // the drill's etcd lacks a flag of the user's nodes
	repairRefused                      // after a schedule, etcd refused the change of members that would make the cluster whole
)

// checksAfter returns the checks of a scenario after an outcome.
func checksAfter(s *harness.Scenario, o outcome) checks {
	c := checksOf(s)
	switch o {
	case stoppedItself:
		c.promiseNoHarm()
	case wasStopped:
		c.promiseNoHarm()
		c.promises = append(c.promises, check.ProcedureCompleted{}) // which fails
	case completedOnFullDisk: // a member without room soon fails again
		if !hasCheck(slices.Concat(c.premises, c.promises, c.hazards), check.FaultsHealed{}) {
			c.promises = append(c.promises, check.FaultsHealed{})
		}
	case noMemberToSpare:
		c.promises = without(c.promises, check.SurvivesOneMemberLoss{})
	case machinesLacked: // only harm can be judged then
		if !s.AtBirth && !hasCheck(c.promises, check.DataStillThere{}) {
			c.promises = append(c.promises, check.DataStillThere{OnDisks: hasCheck(c.promises, check.NothingLost{})})
		}
	case backupJobFailed:
		c = checks{promises: []harness.Check{check.BackupJobDelivers{}}}
	case applicationFailed:
		c = checks{premises: []harness.Check{check.ApplicationsWorked{}}}
	case neverBooted:
		c = checks{promises: []harness.Check{check.ProcedureCompleted{}}}
	case repairRefused:
		c.promises = []harness.Check{check.SchedulePlayed{}, check.Linearizable{}, check.NothingLost{}, check.RevisionsUnique{}}
	case machineTooBusy:
		c.premises = slices.Insert(c.premises, 0, harness.Check(check.MachineKeptUp{}))
	}
	return c
}

// promiseNoHarm keeps only the promises that a recovery can hold without completing.
func (c *checks) promiseNoHarm() {
	for i, promise := range c.promises {
		if stillThere, is := promise.(check.DataStillThere); is {
			stillThere.Promised = promiseAboutData(c.promises)
			c.promises[i] = stillThere
		}
	}

	kept := []harness.Check{check.DataStillThere{}, check.BackupsKept{}, check.NothingLeftRunning{}, check.BackupJobDelivers{}, check.BackupSurvives{}}
	c.promises = slices.DeleteFunc(c.promises, func(promise harness.Check) bool { return !hasCheck(kept, promise) })
	c.hazards = nil
}

// promiseAboutData returns the promise that says which writes a recovery must keep. Without one, every write counts.
func promiseAboutData(promises []harness.Check) *harness.StoredCheck {
	var data harness.Check = check.NothingLost{}
	for _, promise := range promises {
		switch promise.(type) {
		case check.CutAtSnapshot, check.CutAtSurvivor, check.DeletionUndone:
			data = promise
		}
	}
	stored, _ := check.Store(harness.Promise, data) // these checks have only strings as parameters
	return &stored
}

// reviseChecks gives the drill the checks that fit an outcome.
func (d *drill) reviseChecks(o outcome) { checksAfter(&d.scenario, o).assignTo(&d.scenario) }

// without returns a copy of a list, without the given checks. It compares their names.
func without(list []harness.Check, these ...harness.Check) []harness.Check {
	return slices.DeleteFunc(slices.Clone(list), func(c harness.Check) bool { return hasCheck(these, c) })
}

// RunbookChecks returns the promises and hazards that a scenario gains if a runbook or a team recovers it.
func RunbookChecks(s harness.Scenario) (promises, hazards []harness.Check) {
	c := checksOf(&s)
	c.addForManualRecovery(s)
	c.addHazardsOfLuck(plan{scenario: s, hosts: s.Given.Hosts(), kind: byRunbook, layout: new(layout.Cluster)})
	return without(c.promises, s.Promises...), without(c.hazards, s.Hazards...)
}

// Checks returns the checks that a drill begins with, and why it lacks others. It starts nothing.
func Checks(s harness.Scenario, o Options) (reports.PlannedChecks, error) {
	p, err := newDraftPlan(s, o)
	if err != nil {
		return reports.PlannedChecks{}, err
	}

	names := func(list []harness.Check) []string {
		names := make([]string, len(list))
		for i, c := range list {
			names[i] = c.Name()
		}
		return names
	}
	c := p.checks
	return reports.PlannedChecks{Premises: names(c.premises), Promises: names(c.promises), Hazards: names(c.hazards), LeftOut: c.leftOut}, nil
}
