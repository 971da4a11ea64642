package trend

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/internal/identity"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
	"github.com/etcd-firedrill/firedrill/reports/policy"
)

// conditions describes the environment of a file's runs. It maps each condition to all values that occurred.
type conditions map[condition][]string

// condition identifies one property of the environment. what is its name. of is the scenario that it applies to, or "" for all,
// because scenarios in one file can use different settings.
type condition struct{ what, of string }

func (c condition) String() string {
	if c.of == "" {
		return c.what
	}
	return c.what + " of " + c.of
}

// The conditions, in the order in which they are shown. A condition that a report does not
// tell is not compared.
const (
	processor = "the processor"
	memory    = "memory"
	system    = "the system"
	disk      = "the disk"
	etcd      = "etcd"
	etcdFrom  = "the etcd build"
	etcdFlags = "the list of etcd flags"
	keptIn    = "the backup location"
	verified  = "the backup verification"
	writers   = "the number of writers"
	rate      = "the write rate"
	valueSize = "the value size"
	store     = "the backup store"
	skipped   = "the list of skipped steps"
	cluster   = "the cluster"
	runbook   = "the runbook"
)

var conditionOrder = []string{processor, memory, system, disk, etcd, etcdFrom, etcdFlags, keptIn, store, verified, writers, rate, valueSize, skipped,
	cluster, runbook}

func (c conditions) note(what condition, value string) {
	if value != "" && !slices.Contains(c[what], value) {
		c[what] = append(c[what], value)
	}
}

func (c conditions) machine(m reports.Machine) {
	if m.Model == "" {
		c.cores(m.CPUs)
	} else {
		c.note(condition{what: processor}, fmt.Sprintf("%s with %s", m.Model, words.Count(m.CPUs, "core")))
	}
	if m.Memory > 0 {
		c.note(condition{what: memory}, policy.Size(m.Memory).String())
	}
	c.note(condition{what: system}, strings.TrimSpace(m.OS+" "+m.Kernel))
	c.note(condition{what: disk}, m.Disk)
}

func (c conditions) cores(n int) {
	if n > 0 {
		c.note(condition{what: processor}, words.Count(n, "core"))
	}
}

func (c conditions) sweep(r policy.Result) {
	c.machine(r.Machine)
	c.note(condition{what: etcd}, r.Etcd)
	from := "firedrill's own"
	switch {
	case r.Image != "":
		from = "image " + r.Image
	case r.EtcdBin != "":
		from = r.EtcdBin
	}
	c.note(condition{what: etcdFrom}, from)
	c.note(condition{what: etcdFlags}, flags(r.EtcdArgs))
	c.note(condition{what: keptIn}, kept[harness.KeepingOf(r.Policy.Store)])
	by := "by checksum"
	if r.Policy.Verify == policy.VerifyNone {
		by = "off"
	}
	c.note(condition{what: verified}, by)
	c.note(condition{what: writers}, ownOr(r.Sweep.Writers, ""))
	c.note(condition{what: rate}, ownOr(r.Sweep.Rate, " per second"))
}

func (c conditions) drill(r reports.Report) {
	c.cores(r.CPUs)
	c.note(condition{what: etcd}, r.EtcdVersion)
	note := func(what, value string) { c.note(condition{what: what, of: r.Scenario}, value) }
	note(etcdFlags, flags(r.EtcdArgs))
	d := identity.Of(r)
	note(cluster, d.Cluster)
	note(runbook, d.Runbook)
	note(store, kept[r.Keeping])
	note(skipped, cmp.Or(strings.Join(r.Skipped, ", "), "none"))
	if r.Traffic != nil {
		note(writers, fmt.Sprint(r.Traffic.Writers))
		note(rate, fmt.Sprintf("%d per second", r.Traffic.Rate))
		note(valueSize, fmt.Sprintf("%d bytes", r.Traffic.ValueSize))
	}
}

// kept describes each kind of backup store.
var kept = map[harness.Keeping]string{
	harness.KeptInOwn:       "each drill's own directory",
	harness.KeptInDirectory: "a directory shared by all drills",
	harness.KeptInS3:        "S3",
}

// flags formats etcd flags with their leading dashes, which drill reports omit.
func flags(args []string) string {
	if len(args) == 0 {
		return "none"
	}
	typed := lists.Map(args, func(arg string) string { return "--" + strings.TrimLeft(arg, "-") })
	return strings.Join(typed, " ")
}

func ownOr(n int, unit string) string {
	if n == 0 {
		return "the scenario's default"
	}
	return fmt.Sprint(n) + unit
}

// differences lists the conditions that differ between two files, and so might explain a change in restore time.
func differences(first, last Source) []string {
	both := slices.SortedFunc(maps.Keys(first.under), func(a, b condition) int {
		return cmp.Or(cmp.Compare(slices.Index(conditionOrder, a.what), slices.Index(conditionOrder, b.what)), cmp.Compare(a.of, b.of))
	})
	var lines []string
	for _, what := range both {
		was, is := first.under[what], last.under[what]
		if len(is) == 0 {
			continue
		}
		slices.Sort(was)
		slices.Sort(is)
		if !slices.Equal(was, is) {
			lines = append(lines, fmt.Sprintf("%s is %s, but was %s", what, strings.Join(is, " and "), strings.Join(was, " and ")))
		} else if len(is) > 1 {
			lines = append(lines, fmt.Sprintf("%s is not the same in all runs: %s", what, strings.Join(is, " and ")))
		}
	}
	return lines
}
