package diagnosis

import (
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
)

func componentStopped(d *drill) *mistake {
	stopped := lists.Filter(slices.Sorted(maps.Keys(d.Components)), func(name string) bool { return !d.Components[name] })
	const shown = 2
	if stopped == nil && d.Disabled != nil {
		return &mistake{
			text:   fmt.Sprintf("After a reboot %s would not start.", words.Few(d.Disabled, shown, len(d.Disabled))),
			remedy: "At the end, enable every unit that the recovery disabled.",
		}
	}
	if stopped == nil {
		return nil
	}
	m := &mistake{
		text:   fmt.Sprintf("The recovery stopped %s, and did not start them again.", words.Few(stopped, shown, len(stopped))),
		remedy: "At the end, put back every manifest and start every component that the recovery stopped.",
	}
	if len(stopped) == 1 {
		m.text = fmt.Sprintf("The recovery stopped %s, and did not start it again.", stopped[0])
	}
	host := d.ComponentHosts[stopped[0]]
	unit := strings.TrimSuffix(stopped[0], " on "+host)
	m.line = firstOf(d.on(host), all(stops, mentions(unit)))
	if m.line != nil {
		return d.unlessTried(m, lastOf(d.after(m.line), all(starts, mentions(unit))))
	}
	if e := d.parkedManifest(host); e != nil {
		m.remedy = "This step removed manifests. Put all of them back at the end."
		m.line = d.lineOf(e)
		return m
	}
	stopsAll := runs("stop-api-servers", "stop-controllers")
	parks := all(removes, mentions("manifests"), not(mentions("etcd")))
	m.line = firstOf(d.on(host), either(stopsAll, parks, stopsKubelet))
	return m
}

// parkedManifest returns the removal of a static pod manifest that was never put back, or nil. It ignores etcd's manifest and
// its copies.
func (d *drill) parkedManifest(host string) *harness.StepEffect {
	return last(d.Effects, func(e harness.StepEffect) bool {
		return e.Host == host && inManifests(e) && !strings.Contains(path.Base(e.Name), "etcd") && d.effectOn(host, e.Name).Change == harness.ChangeRemoved
	})
}
