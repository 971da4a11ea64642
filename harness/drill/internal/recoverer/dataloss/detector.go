package dataloss

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/backups"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/recoverer/command"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/bastion"
)

// Detector finds commands that destroy data that is still needed. A command's text is not enough for that: a script can do
// anything, and a directory may have been copied first. The detector therefore inspects the disks, and tracks which hosts still
// have the original cluster's data.
type Detector struct {
	site     *site.Site
	gameDay  GameDay
	promises []harness.Check
	ctx      context.Context // ends with the game day

	mu     sync.Mutex // held while hosts are inspected, and while an extra fault is injected
	copies map[string]*dataCopy

	stateMu  sync.Mutex // guards the rest
	known    map[string]lastRevision
	underWay map[string][]suspect // see suspects
}

// GameDay is what the detector asks of a game day, and what it reports to it.
type GameDay interface {
	StruckAt() time.Duration // 0: not yet
	IsOver() bool
	Service() Service
	Wrong(harness.WrongMove)
	GivesUp(harness.WrongMove)
}

// Service is whether writes are acknowledged, as the monitor sees it.
type Service struct {
	Known, Serving bool
	Since          time.Duration // when Serving last changed
	Back           time.Duration // when the service last resumed
}

// New returns a detector for a game day. promises are the scenario's required checks.
func New(ctx context.Context, on *site.Site, gameDay GameDay, promises []harness.Check) *Detector {
	return &Detector{site: on, gameDay: gameDay, promises: promises, ctx: ctx, copies: map[string]*dataCopy{}, known: map[string]lastRevision{}, underWay: map[string][]suspect{}}
}

// dataCopy is the original cluster's data on one host, as last seen.
type dataCopy struct {
	data  data
	still bool // the data still exists
	taken bool // the data was copied to somewhere that the drill cannot inspect
}

// lastRevision is the highest revision that a host reported, and the time of the query.
type lastRevision struct {
	revision int64
	at       time.Duration
}

// lookLimit is the timeout for inspecting the hosts' disks.
const lookLimit = 20 * time.Second

// Learn records the revision that a host reported at the given time.
func (m *Detector) Learn(host string, revision int64, at time.Duration) {
	m.stateMu.Lock()
	defer m.stateMu.Unlock()
	if k := m.known[host]; revision > 0 && at >= k.at {
		m.known[host] = lastRevision{max(revision, k.revision), at}
	}
}

// Survey fingerprints the members' data while the original cluster still exists. Unless all is set, it skips members that
// already have a fingerprint.
func (m *Detector) Survey(ctx context.Context, all bool) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.site.Hosts.Everywhere(ctx, func(ctx context.Context, h harness.Host) error {
		m.stateMu.Lock()
		_, seen := m.copies[h.Name()]
		m.stateMu.Unlock()
		if seen && !all {
			return nil
		}
		state, err := h.Etcd(ctx)
		if err != nil || state.PID == 0 {
			m.site.Hosts.NoteLost(h, err)
			return nil
		}
		is, err := m.look(ctx, h)
		m.site.Hosts.NoteLost(h, err)
		if err == nil && is.there {
			m.stateMu.Lock()
			defer m.stateMu.Unlock()
			m.copies[h.Name()] = &dataCopy{data: is, still: true}
		}
		return ctx.Err()
	})
}

// Breaking calls inject and then inspects the hosts, so that the team is not blamed for the fault's damage. inject reports
// whether it damaged anything.
func (m *Detector) Breaking(ctx context.Context, inject func() (broke bool, err error)) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	broke, err := inject()
	if broke {
		m.afterFault(ctx)
	}
	return err
}

// Struck inspects the hosts after the scenario's fault. No lock is held during that fault, because a delayed command would
// reveal its timing to the team.
func (m *Detector) Struck(ctx context.Context) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.afterFault(ctx)
}

// afterFault records which hosts still have their data. A host that is off is assumed to, unless it is permanently lost. m.mu
// must be held.
func (m *Detector) afterFault(ctx context.Context) {
	for name, c := range m.copies {
		if !c.still {
			continue
		}
		h := m.site.Hosts.Named(name)
		if h == nil || m.site.Hosts.IsLost(h) {
			c.still = false
			continue
		}
		is, err := m.look(ctx, h)
		m.site.Hosts.NoteLost(h, err)
		c.still = err != nil || c.data.same(is)
	}
}

// After looks at a host once a call to it has ended, and reports a wrong move.
func (m *Detector) After(c bastion.Call, step harness.StepRecord, printed int64) {
	host := command.Host(c)
	h := m.site.Hosts.Named(host)
	if m.gameDay.StruckAt() == 0 || m.gameDay.IsOver() {
		m.forget(host, step.Number)
		return
	}
	m.savedBy(c, step)
	if h == nil {
		m.forget(host, step.Number)
		return
	}
	// The caller may have hung up.
	m.mu.Lock()
	defer m.mu.Unlock()
	ctx, cancel := context.WithTimeout(m.ctx, lookLimit)
	defer cancel()
	m.ended(host, step.Number)
	had := m.copies[host]
	if had == nil || !had.still {
		m.dropFinishedSuspects(host)
		return
	}
	if m.copiesToOperator(h, c, printed) {
		had.taken = true
	}
	if !command.TouchesDisk(c) {
		return
	}
	is, err := m.look(ctx, h)
	m.site.Hosts.NoteLost(h, err)
	switch {
	case err != nil:
		return // the host is off, so its data is unchanged
	case had.data.same(is):
		had.data = is
	default:
		m.handleWipe(ctx, h, had, step)
	}
	m.dropFinishedSuspects(host)
}

// handleWipe is called when a host no longer has its data after a call. m.mu is held.
func (m *Detector) handleWipe(ctx context.Context, h harness.Host, had *dataCopy, step harness.StepRecord) {
	host := h.Name()
	if !m.needed() {
		// Forget the host, so that the next survey picks up its new data.
		m.stateMu.Lock()
		defer m.stateMu.Unlock()
		delete(m.copies, host)
		delete(m.known, host)
		return
	}
	w := harness.WrongMove{At: m.site.Recorder.Now(), Step: step.Number, Host: host}
	w.By, w.During = m.suspects(host, step)
	m.site.Backups.Look(ctx) // what backups are left by now
	w.Text = m.loss(host, had)
	if m.mayHaveCopyElsewhere(ctx, h, had.data) {
		return
	}
	had.still = false
	switch {
	case w.Text == "":
	case m.restoresBackup() && !m.isNewerSurvivor(host):
		w.Text = fmt.Sprintf("the writes that only %s had are discarded, because this scenario restores a backup", host)
		m.gameDay.GivesUp(w)
		m.site.Recorder.SayWithoutQuotation(harness.TeamEvent, host, "wiped by %s, %s", w.By, w.Text)
	default:
		w.Text += whileOthers(w.During)
		m.gameDay.Wrong(w)
		m.site.Recorder.SayWithoutQuotation(harness.WarningEvent, host, "a wrong move by %s: %s", w.By, w.Text)
	}
}

// needed reports whether the original cluster's data is still needed: the service is down, and has not been up since the
// history was replaced.
func (m *Detector) needed() bool {
	replaced, ok := m.site.Recorder.At(harness.HistoryReplaced)
	is := m.gameDay.Service()
	if m.gameDay.StruckAt() == 0 || !is.Known || is.Serving {
		return false
	}
	return !ok || is.Back <= replaced
}

// loss describes what was lost with a host's data. It returns "" if another host may have data that is as recent. That includes
// any host not queried since the outage began, because its revision is unknown.
func (m *Detector) loss(host string, was *dataCopy) string {
	lost := m.gameDay.Service().Since
	m.stateMu.Lock()
	defer m.stateMu.Unlock()
	mine := m.known[host]
	missed := m.missed(host)
	best := int64(0)
	of := ""
	for name, c := range m.copies {
		if name == host || !c.still {
			continue
		}
		theirs := m.known[name]
		if theirs.at < lost || theirs.revision >= missed {
			return ""
		}
		if of == "" || theirs.revision > best {
			best = theirs.revision
			of = name
		}
	}
	switch {
	case was.taken:
		return ""
	case of != "":
		return fmt.Sprintf("wiped %s's data (revision %d); the newest remaining copy, on %s, ends at revision %d", host, mine.revision, of, best)
	}
	kept := m.site.Backups.Unchanged()
	if len(kept) == 0 {
		return fmt.Sprintf("wiped %s's data (revision %d), which was the last copy; there is no backup", host, mine.revision)
	}
	switch newest := kept[0].Backup; {
	case newest.InDisaster && newest.Revision >= mine.revision:
		return ""
	case newest.InDisaster:
		return fmt.Sprintf("wiped %s's data, the last copy of the writes since the newest backup", host)
	}
	age := m.gameDay.StruckAt() - kept[0].Backup.Begun
	return fmt.Sprintf("wiped %s's data, the last copy of the writes since the newest backup, which was %.1f s old at the time of the fault",
		host, age.Seconds())
}

// restoresBackup reports whether the scenario requires only the data in a backup, and a verified backup exists. The documented
// procedure then discards all other data on the hosts.
func (m *Detector) restoresBackup() bool {
	promised := slices.ContainsFunc(m.promises, func(c harness.Check) bool {
		return c.Name() == check.CutAtSnapshot{}.Name() || c.Name() == check.DeletionUndone{}.Name()
	})
	return promised && slices.ContainsFunc(m.site.Backups.Unchanged(), func(b backups.Kept) bool { return b.Backup.Verified })
}

// isNewerSurvivor reports whether the scenario also accepts a recovery from this host's data, and no backup is as new as they are.
func (m *Detector) isNewerSurvivor(host string) bool {
	accepted := slices.ContainsFunc(m.promises, func(c harness.Check) bool {
		cut, ok := c.(check.CutAtSnapshot)
		return ok && (cut.OrSurvivor == host || slices.Contains(strings.Fields(cut.OtherSurvivors), host))
	})
	m.stateMu.Lock()
	defer m.stateMu.Unlock()
	isAsNew := func(b backups.Kept) bool { return b.Backup.Revision >= m.known[host].revision }
	return accepted && !slices.ContainsFunc(m.site.Backups.Unchanged(), isAsNew)
}

// missed returns the revision that another copy must reach to make up for a host's data. If the scenario recovers from one
// survivor, that is at most the survivor's revision. m.stateMu must be held.
func (m *Detector) missed(host string) int64 {
	mine := m.known[host].revision
	if survivor := m.survivor(); survivor != "" {
		return min(mine, m.known[survivor].revision)
	}
	return mine
}

// survivor returns the host whose data the scenario keeps, "" if it names none.
func (m *Detector) survivor() string {
	for _, c := range m.promises {
		if c, ok := c.(check.CutAtSurvivor); ok {
			return c.Host
		}
	}
	return ""
}
