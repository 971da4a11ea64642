package debianhosts

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/password"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// unitState has properties of a systemd unit: see org.freedesktop.systemd1(5).
type unitState map[string]string

const unitProperties = "Id,LoadState,ActiveState,SubState,Job,Requires,BindsTo,Requisite,Wants,After,FragmentPath,DropInPaths"

func (u unitState) name() string         { return u["Id"] }
func (u unitState) is(state string) bool { return u["ActiveState"] == state }

// isWaiting reports whether the unit's start is queued behind other units.
func (u unitState) isWaiting() bool { return u.is("inactive") && u["Job"] != "" }

// list returns the items of these properties. systemctl quotes an item that has a backslash, as the names of devices do.
func (u unitState) list(properties ...string) (items []string) {
	for _, property := range properties {
		for item := range strings.FieldsSeq(u[property]) {
			items = append(items, strings.ReplaceAll(strings.Trim(item, `"`), `\\`, `\`))
		}
	}
	return items
}

// required returns the units without which this one does not start.
func (u unitState) required() []string { return u.list("Requires", "BindsTo", "Requisite") }

// parseUnits reads the output of `systemctl show`.
func parseUnits(text string) (units []unitState) {
	for block := range strings.SplitSeq(strings.TrimSpace(text), "\n\n") {
		u := unitState{}
		for line := range strings.SplitSeq(block, "\n") {
			property, value, _ := strings.Cut(line, "=")
			u[property] = value
		}
		units = append(units, u)
	}
	return units
}

// unitTree is a unit, followed by its direct and indirect dependencies.
type unitTree []unitState

// readUnitTree leaves out the host's own boot, and the dependencies of units that have started.
func readUnitTree(ctx context.Context, h harness.Host, root string) (tree unitTree, err error) {
	seen := []string{root, "sysinit.target", "basic.target", "multi-user.target"}
	for next := []string{root}; len(next) > 0; {
		text, err := output(ctx, h, append([]string{"/usr/bin/systemctl", "show", "--property=" + unitProperties, "--"}, next...)...)
		if err != nil {
			return nil, fmt.Errorf("read the dependencies of %s: %w", root, err)
		}
		next = nil
		for _, u := range parseUnits(text) {
			tree = append(tree, u)
			for _, name := range append(u.required(), u.list("Wants")...) {
				if !u.is("active") && !slices.Contains(seen, name) {
					seen = append(seen, name)
					next = append(next, name)
				}
			}
		}
	}
	return tree, nil
}

// reached returns the units to which a kind of dependency leads from the first unit.
func (t unitTree) reached(dependencies func(unitState) []string) []unitState {
	found := []unitState{t[0]}
	seen := map[string]bool{t[0].name(): true}
	for i := 0; i < len(found); i++ {
		for _, u := range t {
			if !seen[u.name()] && slices.Contains(dependencies(found[i]), u.name()) {
				seen[u.name()] = true
				found = append(found, u)
			}
		}
	}
	return found[1:]
}

// unavailable returns the required units that the host lacks, or that have failed.
func (t unitTree) unavailable() []unitState {
	return slices.DeleteFunc(t.reached(unitState.required), func(u unitState) bool {
		isDevice := strings.HasSuffix(u.name(), ".device")
		return u.is("active") || (u["LoadState"] == "loaded" && !u.is("failed") && !isDevice)
	})
}

// awaited returns the units that are still starting, and for which the first unit waits.
func (t unitTree) awaited() []unitState {
	if !t[0].isWaiting() {
		return nil
	}
	earlier := t.reached(func(u unitState) []string { return u.list("After") })
	return slices.DeleteFunc(earlier, func(u unitState) bool { return !u.is("activating") })
}

// output runs a program on a host, and returns its standard output. The error omits the arguments, which may have secrets.
func output(ctx context.Context, h harness.Host, argv ...string) (string, error) {
	var stdout, stderr strings.Builder
	code, err := h.Exec(ctx, argv, harness.Streams{Out: &stdout, Err: &stderr})
	if err == nil && code != 0 {
		err = fmt.Errorf("exit status %d on %s: %s", code, h.Name(), password.Quote(words.LastLine(stderr.String())))
	}
	return stdout.String(), err
}

// runBash runs a script on a host, in the environment of the user's start commands.
func runBash(ctx context.Context, h harness.Host, script string) error {
	_, err := output(ctx, h, "/usr/bin/env", "--chdir=/", "HOME=/root", "/bin/bash", "-c", script)
	return err
}
