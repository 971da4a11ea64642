package diagnosis

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
)

// withProblem returns the first host that has one of these problems since the disaster, or nil.
func (d *drill) withProblem(kinds ...harness.ProblemKind) *harness.SiteHost {
	return lists.Find(d.Site, func(h harness.SiteHost) bool {
		return slices.Contains(kinds, h.ProblemKind) && !d.Settings.HadProblem(h)
	})
}

func problemText(h *harness.SiteHost) string {
	return fmt.Sprintf("On %s, %s.", h.Host, words.FirstLine(h.Problem))
}

func inManifests(e harness.StepEffect) bool {
	return e.Object == harness.ObjectConfiguration && path.Base(path.Dir(e.Name)) == "manifests"
}

// isEtcdManifest reports whether an effect is on etcd's own manifest, and not on a copy.
func isEtcdManifest(e harness.StepEffect) bool {
	return inManifests(e) && strings.TrimSuffix(path.Base(e.Name), path.Ext(e.Name)) == "etcd"
}

func manifestWrong(d *drill) *mistake {
	h := d.withProblem(harness.ProblemManifests)
	if h == nil {
		return nil
	}
	copied := last(d.Effects, func(e harness.StepEffect) bool {
		return e.Host == h.Host && inManifests(e) && !isEtcdManifest(e) && strings.Contains(path.Base(e.Name), "etcd")
	})
	if copied != nil && copied.Change != harness.ChangeRemoved {
		return &mistake{
			fmt.Sprintf("%s is in the manifests directory on %s, and the kubelet runs it regardless of its file extension.", path.Base(copied.Name), h.Host),
			"Keep copies of a manifest outside the manifests directory.", d.lineOf(copied),
		}
	}
	if e := d.edit(h.Host, "data-dir"); e != nil && d.edit(h.Host, "mountPath") == nil && h.NoDataVolume {
		return &mistake{
			problemText(h), "--data-dir must stay equal to the mountPath of etcd's volume: change only that volume's hostPath, or all three.",
			d.editor(e, all(triesEdit, naming("data-dir"))),
		}
	}
	return &mistake{
		problemText(h), "Keep exactly one valid etcd manifest, with restartPolicy Always and a hostPath volume on a persistent disk for the data.",
		d.editor(d.edit(h.Host, "")),
	}
}

func manifestNotBack(d *drill) *mistake {
	for _, host := range d.Hosts {
		e := last(d.Effects, func(e harness.StepEffect) bool { return e.Host == host && isEtcdManifest(e) })
		if e != nil && e.Change == harness.ChangeRemoved && d.Cluster != "" && d.leftDown(host) {
			m := &mistake{
				fmt.Sprintf("%s was moved or deleted on %s and not put back, so etcd is not running there.", e.Name, host),
				"Move the manifest back when the data is ready.", d.lineOf(e),
			}
			return d.unlessTried(m, lastOf(d.after(m.line), all(failed, fills(path.Dir(e.Name)))))
		}
	}
	return nil
}

// leftDown reports whether a host's etcd is down although the cluster needs it. If the recovery failed, only hosts that were
// ready to start count, because the recovery may not have reached the others.
func (d *drill) leftDown(host string) bool {
	if d.runs(host) || (d.members() != nil && d.memberOn(host) == nil) {
		return false
	}
	return d.Procedure.Completed || d.awaited(host) || d.unusedRestore(host) != nil || d.effect(host, harness.ObjectCertificate) != nil
}

// startLimitHit matches the message of systemctl for a unit that has reached its StartLimitBurst.
var startLimitHit = lazyregexp.New(`attempted too often|repeated too quickly`)

func notStarted(d *drill) *mistake {
	hosts := d.hosts(d.leftDown)
	if hosts == nil {
		return nil
	}
	host := hosts[0]
	all := words.And(hosts)
	m := &mistake{remedy: "Start etcd on every member, before you wait for any of them."}
	exit := d.lastExit(host)
	if l := lastOf(d.on(host), either(starts, stops)); l != nil && starts(l) && (failed(l) || mentions("etcd")(l)) {
		if !startLimitHit.MatchString(printed(l.step)) || lastOf(d.before(l), runs("reset-failed")) != nil {
			return noDiagnosis
		}
		return &mistake{fmt.Sprintf("systemd refuses to start etcd on %s, because its unit failed too often.", host), "Run systemctl reset-failed before this line.", l}
	}
	switch {
	case d.withProblem(harness.ProblemKubelet) != nil && d.kubeletStopper(host) != nil && lastOf(d.on(host), starts) == nil:
		m.text = fmt.Sprintf("The kubelet on %s was stopped and not started again, so nothing starts etcd.", host)
		m.line = d.kubeletStopper(host)
		m.remedy = "Start the kubelet when the data is ready."
	case d.withProblem(harness.ProblemKubelet) != nil:
		return notSupervised(d)
	case d.awaited(host):
		m.text = fmt.Sprintf("A member was added for %s, but its etcd was not started, and the cluster waits for it.", host)
		m.line = d.adder(host)
		m.remedy = "Start each member right after member add, before the next membership change."
	case d.unusedRestore(host) != nil:
		m.text = fmt.Sprintf("etcd on %s was not started after the restore.", all)
		m.line = cmp.Or(d.starterOfOthers(), lastOf(d.on(host), restores))
	case exit != nil && exit.Asked && exit.At > d.began:
		m.text = fmt.Sprintf("etcd on %s was stopped, and not started again.", host)
		m.line = d.during(host, exit.At, stops)
	case len(d.FilledDisks) > 0:
		m.text = fmt.Sprintf("etcd on %s exited when the disk was full, and was not restarted after space was freed.", all)
		m.remedy = "Run systemctl reset-failed and restart etcd, because systemd gives up on a unit that keeps failing."
	case d.struck(host) && d.oldMemberListed(host) && slices.ContainsFunc(d.Hosts, d.serves):
		return d.notRemoved(host, &mistake{text: fmt.Sprintf("The member on %s is still down, and was not replaced.", host), remedy: replaceMember})
	case d.Marks[harness.SteadyStateSeen] > d.began: // the recovery has installed the cluster
		m.text = fmt.Sprintf("etcd on %s was not started with the other members.", all)
		m.line = d.starterOfOthers()
	default:
		return nil
	}
	return m
}

// starterOfOthers returns the line that started the members that run, or nil.
func (d *drill) starterOfOthers() *line {
	if running := d.hosts(d.runs); running != nil {
		return d.starter(running[0])
	}
	return nil
}

// startWaitsForQuorum detects a recovery that waits for a member before it has started a majority.
func startWaitsForQuorum(d *drill) *mistake {
	others := d.hosts(func(h string) bool { return d.lastStart(h, asked) == nil && !d.serves(h) })
	waiting := d.hosts(func(h string) bool {
		survivor := !d.struck(h) && d.hasOldData(h)
		return d.lastStart(h, asked) != nil && !d.serves(h) && d.lastWords(h) == "" && !survivor && !d.wasForced(h)
	})
	switch {
	case waiting == nil || 2*len(others) < len(d.Hosts):
		return nil
	case d.stuckInStart() && slices.Contains(waiting, d.failure.Host):
		return &mistake{
			fmt.Sprintf("Starting etcd on %s blocks until there is a quorum, so the recovery never gets to %s.", d.failure.Host, words.And(others)),
			"Prepare all members first, then start them together or with systemctl --no-block.", d.starter(d.failure.Host),
		}
	case d.failedWaiting() && d.restored(waiting[0]) && d.runs(waiting[0]):
		return &mistake{
			fmt.Sprintf("The recovery waits for etcd on %s, which has no quorum until it is started on %s too.", words.And(waiting), words.And(others)),
			"Prepare and start all members before you wait for any of them.", d.failure.line,
		}
	}
	return nil
}

var stopsKubelet = all(stops, mentions("kubelet"))

// kubeletStopper returns the line that stopped a host's kubelet, or nil.
func (d *drill) kubeletStopper(host string) *line { return lastOf(d.on(host), stopsKubelet) }

const moveManifestFirst = "Stopping the kubelet leaves etcd running: move the manifest away while the kubelet runs, and wait until etcd has exited."

// waitsForExit detects a recovery that waits for etcd's container to exit after stopping only the kubelet.
func waitsForExit(d *drill) *mistake {
	if !d.failedWaiting() {
		return nil
	}
	host := d.failure.Host
	l := d.kubeletStopper(host)
	problem := d.withProblem(harness.ProblemKubelet)
	if l == nil || problem == nil || !d.runs(host) || d.startedSince(host, l.step.At) {
		return nil
	}
	if lastOf(d.after(l), all(starts, mentions("kubelet"), not(failed))) != nil {
		return nil
	}
	return &mistake{fmt.Sprintf("The kubelet on %s was stopped, and etcd's container keeps running without it.", host), moveManifestFirst, l}
}

func unitNotReloaded(d *drill) *mistake {
	h := d.withProblem(harness.ProblemNotReloaded)
	if h == nil {
		return nil
	}
	e := last(d.Effects, func(e harness.StepEffect) bool { return e.Host == h.Host && strings.Contains(e.Name, "/systemd/") })
	m := &mistake{problemText(h), "Run systemctl daemon-reload after each change of the unit, and restart etcd.", d.lineOf(e)}
	return d.unlessTried(m, lastOf(d.after(m.line), runs("daemon-reload")))
}

func temporaryEtcdLeft(d *drill) *mistake {
	h := d.withProblem(harness.ProblemByHand)
	if h == nil {
		return nil
	}
	if l := lastOf(d.on(h.Host), does(harness.ActionRunEtcd), createsContainer); byDocker(l) {
		return &mistake{
			problemText(h), "Remove the temporary container when you are done with it, and run the member from its unit or with a restart policy.", l,
		}
	}
	text := fmt.Sprintf("A manually started etcd on %s is still running outside its unit", h.Host)
	if strings.Contains(h.ByHand, "http://") {
		text += ", and serves its data without TLS at " + h.ByHand
	}
	return &mistake{
		text + ".", "Stop the temporary etcd when you are done with it, and run the member only from its unit.",
		lastOf(d.on(h.Host), does(harness.ActionRunEtcd)),
	}
}

// disabler returns the line that last disabled or masked a unit of a host for good, or nil.
func (d *drill) disabler(host string) *line {
	return d.lineOf(d.disabled(host))
}

func notSupervised(d *drill) *mistake {
	h := d.withProblem(harness.ProblemNotEnabled, harness.ProblemKubelet, harness.ProblemVolatile, harness.ProblemUnitDiffers)
	if h == nil {
		return containerNotSupervised(d)
	}
	m := &mistake{text: problemText(h)}
	disabler := d.disabler(h.Host)
	switch h.ProblemKind {
	case harness.ProblemNotEnabled:
		m.remedy = "Run systemctl enable at the end, after systemctl unmask if the unit is masked."
		m.line = disabler
		return d.unlessTried(m, lastOf(d.after(disabler), all(runs("enable"), failed)))
	case harness.ProblemKubelet:
		m.remedy = "Start that unit again, and enable it, before the recovery waits for etcd."
		m.line = cmp.Or(disabler, d.kubeletStopper(h.Host), lastOf(d.on(h.Host), all(stops, mentions("containerd"))))
	case harness.ProblemVolatile:
		if inContainer := d.dataInContainer(h.Host, m.text); inContainer != nil {
			return inContainer
		}
		m.remedy = "Keep etcd's data on a persistent disk, for example under /var/lib."
		m.line = d.setter(h.Host, "data-dir")
	default:
		m.remedy = "Restart etcd after the last change to its settings, and check that it is healthy."
		m.line = d.lineOf(d.effect(h.Host, harness.ObjectConfiguration))
		if starter := lastOf(d.on(h.Host), starts); byDocker(starter) {
			m.remedy = "Keep etcd's settings in files, and recreate the container from those files at the end. A restart keeps the old settings."
			m.line = cmp.Or(d.keptContainer(h.Host), m.line, starter)
		}
	}
	return m
}
