package stored

import (
	"fmt"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/internal/verdict/derived"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports"
)

// versionIndependent are the checks whose violation no version of etcd explains. A lost copy of the data is not among them, because
// a restore that silently did nothing can lead to it.
var versionIndependent = []string{check.BackupsKept{}.Name(), check.BackupSurvives{}.Name()}

// excuseVersion handles a drill that may have failed because its etcd version differs from that of the user's nodes. It returns
// the findings with the affected violations made inconclusive, and describes the difference. For any other drill, difference is
// "".
func excuseVersion(ev *harness.Evidence, r reports.Report) (excused []harness.Finding, difference string) {
	succeeded := ev.Procedure.Completed && r.Verdict != harness.Violated
	if !ev.RanOtherEtcd() || succeeded {
		return nil, ""
	}

	delivers := slices.IndexFunc(r.Findings, func(f harness.Finding) bool {
		return f.Check == check.BackupJobDelivers{}.Name() && f.Verdict != harness.Held
	})
	jobFailed := delivers >= 0 && ev.BackupJob != nil && ev.BackupJob.Failure != nil
	if jobFailed && ev.BackupJob.Failure.OffPath != "" {
		return nil, ""
	}

	difference = versionDifference(ev, jobFailed || failedWithoutReason(ev, r.Cause))
	if difference == "" {
		return nil, ""
	}

	reason := fmt.Sprintf("the drill ran etcd %s instead of %s, and %s", ev.EtcdVersion, ev.NodesEtcdVersion, difference)
	if !jobFailed {
		e := excuse{subject: "the recovery", reason: reason, unexplained: versionIndependent}
		return e.apply(r.Findings), difference
	}
	excused = slices.Clone(r.Findings)
	f := &excused[delivers]
	f.Verdict = harness.Inconclusive
	f.Detail = reason + "; " + f.Detail
	return excused, difference
}

// failedWithoutReason reports whether a recovery failed at a command, and no diagnosis, failed restore or exit of etcd
// explains the failure.
func failedWithoutReason(ev *harness.Evidence, cause *reports.Cause) bool {
	switch {
	case ev.Procedure.Failed == "":
		return false
	case cause != nil && cause.ID != "command-failed":
		return cause.ID == "value-empty"
	}
	exited := func(m harness.DownMember) bool { return derived.ExitedInRecovery(ev, m.Host) }
	return !slices.ContainsFunc(ev.Down, exited) && !restoreFailed(ev)
}

// restoreFailed reports whether a step with a restore has failed with an error of etcd's tools.
func restoreFailed(ev *harness.Evidence) bool {
	restores := map[int]bool{} // by step
	for _, c := range ev.Calls {
		restores[c.Step] = restores[c.Step] || c.Subcommand == "snapshot restore"
	}
	return slices.ContainsFunc(ev.Steps, func(s harness.StepRecord) bool {
		return restores[s.Number] && s.Outcome == harness.StepFailed && strings.HasPrefix(words.ErrorIn(s.Output.Stdout+"\n"+s.Output.Stderr), "Error: ")
	})
}

// unknownToTool matches the error of etcdctl and etcdutl for a flag or a subcommand that they lack.
var unknownToTool = lazyregexp.New(`(?m)^Error: unknown (?:flag: |command ")([\w-]+)`)

// removedFlag matches the server's flags of etcd 3.4 to 3.7 that a later version lacks: see config.go in etcdmain and embed of each.
var removedFlag = lazyregexp.New(`^--(experimental-.*|proxy(-.*)?|discovery(-proxy)?|enable-v2|debug|log-output|log-package-levels|max-snapshots|v2-deprecation)$`)

// nodesMayHave reports whether the etcd of the user's nodes may have a flag that the drill's etcd refused. Before the recovery,
// every flag comes from the nodes' files. A flag that the recovery added may be a typo.
func nodesMayHave(ev *harness.Evidence, flag string) bool {
	_, began := ev.At(harness.ProcedureBegan)
	return !began || harness.MinorOf(ev.NodesEtcdVersion) > harness.MinorOf(ev.EtcdVersion) || removedFlag.MatchString(flag)
}

// versionDifference describes a difference between the two versions that the drill has met, or returns "". A command that only
// reads counts only with outputMatters, because many runbooks merely show its output.
func versionDifference(ev *harness.Evidence, outputMatters bool) string {
	ours := harness.MinorOf(ev.EtcdVersion)
	theirs := harness.MinorOf(ev.NodesEtcdVersion)
	if flag := ev.RefusedFlag(); flag != "" && nodesMayHave(ev, flag) {
		return "this etcd has no flag " + flag
	}

	for _, c := range ev.VersionedCalls {
		switch since := harness.MinorOf(c.Since); {
		case (ours >= since) == (theirs >= since):
			// The command behaves the same in both versions.
		case c.Call == "etcdctl snapshot status" && !outputMatters && !backupWasDamaged(ev):
			// The command only reads, and nothing depended on its result.
		case c.Removed && ours >= since:
			return fmt.Sprintf("etcd %s has removed `%s`", c.Since, c.Call)
		case !c.Removed && outputMatters:
			return fmt.Sprintf("etcd %s has changed the output of `%s`", c.Since, c.Call)
		}
	}

	if found := unknownToTool.FindStringSubmatch(failureOutput(ev)); found != nil && ours < theirs { // the nodes' newer version may have added it
		return "the tools of this etcd version do not support " + found[1]
	}
	return ""
}

// backupWasDamaged reports whether a recovery had to find out that its backup is damaged.
func backupWasDamaged(ev *harness.Evidence) bool {
	return ev.Complication != nil && ev.Complication.Name == harness.BackupDamaged
}

// failureOutput returns the output of the command at which the backup job or the recovery failed.
func failureOutput(ev *harness.Evidence) string {
	switch {
	case ev.BackupJob != nil && ev.BackupJob.Failure != nil:
		return ev.BackupJob.Failure.Output
	case ev.Procedure.Failure != nil:
		return ev.Procedure.Failure.Output
	}
	return ""
}
