package sections

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
	"github.com/etcd-firedrill/firedrill/reports/policy"
)

// maxConditionText is how many characters of a name or a list the conditions show, so that they fit the first screen.
const maxConditionText = 80

// sweepConditions returns the facts that a reader needs before relying on a sweep's answer.
func sweepConditions(r policy.Result) []Fact {
	return []Fact{
		{"recovery", recoveryCondition(r)},
		{"data", dataCondition(r)},
		{"hosts", hostsCondition(r)},
		{"disk", diskCondition(r)},
		{"not included", excludedTime(r)},
		{"backups", backupCondition(r)},
		{"measured", measuredCondition(r)},
	}
}

func recoveryCondition(r policy.Result) string {
	builtIn := "firedrill's built-in " + words.Clip(words.And(r.Sweep.Procedures), maxConditionText)
	runbook := r.Sweep.Runbook
	if runbook.File == "" {
		return builtIn + ", not your own runbook"
	}

	text := "your runbook " + words.Clip(runbook.Name(), maxConditionText)
	if r.RunbookSHA256 != "" {
		text += fmt.Sprintf(" (%s %.12s)", checksumKind(r.RunbookSHA256), r.RunbookSHA256)
	}
	text += ", after the disaster " + disasterOf(runbook)
	if len(r.Sweep.Procedures) > 0 {
		text += "; also " + builtIn
	}
	return text
}

func disasterOf(runbook policy.Runbook) string { return cmp.Or(runbook.Disaster, "data-lost") }

func dataCondition(r policy.Result) string {
	if own := r.OwnData; own != nil {
		return fmt.Sprintf("your snapshot %s, %s; the clients' writes are synthetic", words.Clip(own.Name, maxConditionText), sizeCell(own.Bytes))
	}
	return "synthetic, not your own data: " + rangeOf(r.Sweep.Sizes, policy.Size.String) + " of random values"
}

// rangeOf returns the smallest and the largest value, such as "16 MiB to 1.0 GiB".
func rangeOf[T cmp.Ordered](values []T, format func(T) string) string {
	if len(values) == 0 {
		return "–"
	}
	ends := []string{format(slices.Min(values)), format(slices.Max(values))}
	return strings.Join(slices.Compact(ends), " to ")
}

func hostsCondition(r policy.Result) string {
	members := rangeOf(r.Sweep.Members, strconv.Itoa) + " members"
	if len(r.Sweep.Members) == 1 {
		members = words.Count(r.Sweep.Members[0], "member")
	}

	kind := "containers"
	switch r.Runtime {
	case "kubernetes":
		return members + "; pods in a Kubernetes cluster, not your etcd servers"
	case "process":
		kind = "processes"
	}
	return fmt.Sprintf("%s; %s sharing one machine (%s), without a real network", members, kind, machineWords(r.Machine))
}

// machineWords describes a machine, such as "2 cores, AMD EPYC, 24 GiB of memory".
func machineWords(m reports.Machine) string {
	var parts []string
	if m.CPUs > 0 {
		parts = append(parts, words.Count(m.CPUs, "core"))
	}
	if m.Model != "" {
		parts = append(parts, m.Model)
	}
	if m.Memory > 0 {
		parts = append(parts, sizeCell(m.Memory)+" of memory")
	}
	return cmp.Or(strings.Join(parts, ", "), "hardware not recorded")
}

func diskCondition(r policy.Result) string {
	speed := r.DiskSpeed
	if speed == nil {
		return "speed not measured"
	}

	text := fmt.Sprintf("%s/s for sequential writes, and %.2f ms for an fsync of 4 KiB (measured)", sizeCell(speed.Write), float64(speed.Fsync)/1000)
	if !speed.OfHosts {
		return text + "; measured in the results directory, so the hosts may use a different disk"
	}
	if r.Machine.Disk == "tmpfs" {
		return text + "; this is memory (tmpfs), so a real disk is slower"
	}
	return text
}

func excludedTime(r policy.Result) string {
	const people = "time for people to notice the failure, decide and log in"
	if r.Sweep.Runbook.File == "" {
		return people + ", and time to get new servers"
	}
	return people + ", and time to provide servers and backup files before the runbook starts"
}

func backupCondition(r policy.Result) string {
	text := "every " + r.Policy.Interval.Words() + ", as stated in the policy and not read from a backup job"
	if s := r.BackupSchedule(); s != nil {
		text = fmt.Sprintf("%s, according to your backup job's schedule (%s)", r.ScheduleWords(), words.Clip(strings.Join(s.Lines, "; "), maxConditionText))
	}

	loss := r.PossibleLoss(1)
	if loss == 0 || lostTooMuch(r) > 0 {
		return text + "; one failed backup adds another interval to the loss"
	}
	text += "; after one failed backup, up to " + longDuration(loss) + " can be lost"
	if rpo := targetNamed(r, policy.TargetRPO); rpo != nil && loss > rpo.Wanted {
		text += ", which exceeds the RPO"
	}
	return text
}

func measuredCondition(r policy.Result) string {
	made := lists.Count(r.Runs, func(run policy.Run) bool { return run.Broke == "" }) // a run in which firedrill failed is repeated
	text := fmt.Sprintf("%d of %s with etcd %s, started %s", made, words.Count(r.Planned, "drill"), orUnknown(r.Etcd), r.Started.UTC().Format("2006-01-02 15:04 MST"))
	if !r.Finished {
		text += "; NOT FINISHED"
	}
	return text
}

// checksumKind names the checksum of a runbook: see harness.Batch.
func checksumKind(checksum string) string {
	if strings.HasPrefix(checksum, "hmac-") {
		return "salted checksum"
	}
	return "SHA-256"
}
