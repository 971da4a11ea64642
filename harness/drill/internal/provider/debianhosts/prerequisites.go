package debianhosts

import (
	"context"
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wait"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

const (
	// prerequisiteTimeout is how long etcd may wait for one unit, before a stub replaces that unit.
	prerequisiteTimeout = 20 * time.Second
	// hostPoll is the polling interval for conditions that run a program on a host.
	hostPoll = 500 * time.Millisecond
)

// unitChange lets etcd's unit start without something that only the user's node has.
type unitChange struct {
	assumed string // a phrase that follows "assumed"
	script  string
}

// startWithStubs starts a member for the first time. It replaces each unit that keeps etcd's unit from starting.
func (p *Provider) startWithStubs(ctx context.Context, host string, start func(context.Context, string) error) error {
	m := p.layoutOf(host)
	startErr := start(ctx, host) // systemd refuses at once if a required unit is missing
	if len(m.Prerequisites) == 0 {
		return startErr
	}

	h := p.site.Hosts.Named(host)
	awaitedSince := map[string]time.Time{}
	isWithinLimit := func(u unitState) bool {
		if awaitedSince[u.name()].IsZero() {
			awaitedSince[u.name()] = time.Now()
		}
		return time.Since(awaitedSince[u.name()]) < p.site.Limit(prerequisiteTimeout)
	}
	return wait.UntilOr(ctx, hostPoll, "the dependencies of "+m.Unit+" have started", func(ctx context.Context) (bool, string, error) {
		tree, err := readUnitTree(ctx, h, m.Unit)
		if err != nil {
			return false, "", err
		}
		if !tree[0].is("inactive") {
			return true, "", startErr
		}
		stuck := slices.DeleteFunc(tree.awaited(), isWithinLimit)
		changed, err := p.changeUnits(ctx, h, changesFor(tree, stuck))
		if err != nil {
			return false, "", err
		}
		if changed {
			startErr = start(ctx, host)
		} else if !tree[0].isWaiting() {
			return true, "", startErr // no stub can help
		}
		return false, m.Unit + " on " + m.Hostname + " is waiting", nil
	})
}

// changesFor returns the changes that the first unit of a tree needs.
func changesFor(tree unitTree, stuck []unitState) (changes []unitChange) {
	var skipped []string
	for _, u := range append(tree.unavailable(), stuck...) {
		changes = append(changes, stubFor(u))
		if activeStubs[path.Ext(u.name())] == "" {
			skipped = append(skipped, u.name())
		}
	}
	for _, u := range append(tree.reached(unitState.required), tree[0]) {
		needsActive := func(other unitState) bool {
			isBound := slices.Contains(u.list("BindsTo"), other.name()) && slices.Contains(skipped, other.name())
			return isBound || (slices.Contains(u.list("Requisite"), other.name()) && !other.is("active"))
		}
		if slices.ContainsFunc(tree, needsActive) {
			changes = append(changes, withPlainRequirements(u))
		}
	}
	return changes
}

// activeStubs has the settings of the stubs that become active, by the type of their unit.
var activeStubs = map[string]string{
	".service": "[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStart=/bin/true\nExecReload=/bin/true\n[Install]\nWantedBy=multi-user.target",
	".target":  "DefaultDependencies=no",
}

// skippedStub has the settings of any other stub. A unit whose condition fails satisfies Requires= (systemd.unit(5)), and systemd
// ignores the sections of other types.
const skippedStub = "ConditionPathExists=!/\n[Mount]\nWhat=tmpfs\n[Socket]\nListenStream=/run/%n\n[Path]\nPathExists=/\n[Timer]\nOnActiveSec=0"

// stubFor overrides a unit and its drop-ins, in the first directory of the "Unit File Load Path" in systemd.unit(5).
func stubFor(u unitState) unitChange {
	settings, isActive := activeStubs[path.Ext(u.name())]
	if !isActive {
		settings = skippedStub
	}
	name := words.Quote(u.name())
	lines := []string{
		"systemctl stop -- " + name + " || true",
		"systemctl reset-failed -- " + name + " || true",
		"mkdir -p /etc/systemd/system.control/" + name + ".d",
		"cd /etc/systemd/system.control",
		"echo '[Unit]\nDescription=%n (a stub that does nothing)\nStartLimitIntervalSec=0\n" + settings + "' >" + name,
	}
	for _, dropIn := range u.list("DropInPaths") {
		lines = append(lines, "ln -sf /dev/null ./"+name+".d/"+words.Quote(path.Base(dropIn)))
	}
	return unitChange{assumed: "a stub for " + u.name(), script: strings.Join(lines, "\n")}
}

// withPlainRequirements lets a unit start although a dependency is not active. It edits the unit's files, because a drop-in cannot
// remove a dependency (systemd.unit(5), "Examples").
func withPlainRequirements(u unitState) unitChange {
	const edit = `test ! -f %[1]s || sed -Ei 's/^\s*(BindsTo|Requisite)\s*=/Requires=/' %[1]s`
	var lines []string
	for _, file := range u.list("FragmentPath", "DropInPaths") {
		lines = append(lines, fmt.Sprintf(edit, words.Quote(file)))
	}
	return unitChange{assumed: "Requires= for BindsTo= and Requisite= in " + u.name(), script: strings.Join(lines, "\n")}
}

// changeUnits makes the changes that a host does not have yet, and reports whether there were any.
func (p *Provider) changeUnits(ctx context.Context, h harness.Host, changes []unitChange) (changed bool, err error) {
	made := p.unitChangesOn(h.Name())
	changes = slices.DeleteFunc(changes, func(c unitChange) bool {
		return slices.ContainsFunc(made, func(old unitChange) bool { return old.assumed == c.assumed })
	})
	for _, c := range changes {
		p.site.Recorder.Say(harness.WarningEvent, h.Name(), "etcd's unit cannot start as on your node, so the drill uses %s", c.assumed)
	}
	p.unitChanges.Store(h.Name(), slices.Concat(made, changes))
	return len(changes) > 0, applyUnitChanges(ctx, h, changes)
}

func (p *Provider) unitChangesOn(host string) []unitChange {
	stored, _ := p.unitChanges.Load(host)
	changes, _ := stored.([]unitChange)
	return changes
}

func applyUnitChanges(ctx context.Context, h harness.Host, changes []unitChange) error {
	for _, c := range changes {
		if err := runBash(ctx, h, "set -e\n"+c.script+"\nsystemctl daemon-reload"); err != nil {
			return fmt.Errorf("install %s: %w", c.assumed, err)
		}
	}
	return nil
}

// installUnitsOfLostHost gives a replacement the stubs and the services of the host that it replaces.
func (p *Provider) installUnitsOfLostHost(ctx context.Context, h harness.Host) error {
	if err := applyUnitChanges(ctx, h, p.unitChangesOn(p.layout.Predecessor(h.Name()))); err != nil {
		return err
	}
	return p.installServices(ctx, h)
}
