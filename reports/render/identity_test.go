package render_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	checks "github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/reports/document"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
	"github.com/etcd-firedrill/firedrill/reports/render"
	"github.com/etcd-firedrill/firedrill/reports/trend"
)

// memberLost returns a drill of the sample plan, on hosts with names of their own.
func memberLost(victim string, verdict harness.Verdict) reports.Report {
	r := reports.Report{
		Schema: 1, Scenario: "member-lost", Runtime: "container", Cluster: "./cluster", EtcdVersion: "3.7.3", Verdict: verdict,
		Started:       time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC),
		Rerun:         "firedrill run member-lost --arg m1 --runbook 'our runbooks/replace.sh'",
		Victims:       &harness.VictimsRecord{Subject: victim, Predicate: "is lost", Choices: 3, Varied: true},
		MembersBefore: []string{"db-1", "db-2", "db-3"},
		Moments:       map[string]int64{string(harness.Struck): 5000},
		Backups:       []reports.Backup{{Name: "backup-001.db", File: "snapshot-1.db", Revision: 10}, {Name: "backup-002.db", File: "latest.db", Revision: 20}},
		Fetches:       []reports.Fetch{{Backup: "backup-002.db"}},
		Loss:          &reports.Loss{AckedWrites: 9},
		Findings: []harness.Finding{
			{Check: "outage-within-limit", Kind: harness.Promise, Verdict: verdict, Claim: checks.OutageWithinLimit{Limit: 30 * time.Second}.Claim(), Detail: "it was down"},
		},
	}
	for i, name := range r.MembersBefore {
		r.RealHosts = append(r.RealHosts, reports.RealHost{Host: fmt.Sprint("m", i+1), Names: []string{name}, Member: name})
	}
	return r
}

// reopened returns a result as it is read from a file, so with the facts that older versions stated only in text.
func reopened[T any](t *testing.T, stored T) (opened T) {
	t.Helper()
	text, err := json.Marshal(stored)
	if err == nil {
		err = json.Unmarshal(text, &opened)
	}
	if err != nil {
		t.Fatal(err)
	}
	return opened
}

func recordOfDrills(t *testing.T, drills ...reports.Report) string {
	t.Helper()
	var page strings.Builder
	documents := lists.Map(drills, func(r reports.Report) document.Document { return document.Document{Drill: new(reopened(t, r))} })
	if err := render.RecordHTML(&page, render.Record{Exercises: documents}); err != nil {
		t.Fatal(err)
	}
	_, body, _ := strings.Cut(page.String(), "<main>")
	return body
}

func asOutcomes(drills ...reports.Report) []render.Outcome {
	return lists.Map(drills, func(r reports.Report) render.Outcome { return render.Outcome{Scenario: r.Scenario, Report: r} })
}

func wantPhrases(t *testing.T, output string, phrases ...string) {
	t.Helper()
	for _, phrase := range phrases {
		if !strings.Contains(strings.Join(strings.Fields(output), " "), phrase) {
			t.Errorf("want %q, got:\n%s", phrase, output)
		}
	}
}

func TestOnlyTheSameDrillClosesAFailure(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*reports.Report)
		closes bool
	}{
		"another seed":        {func(r *reports.Report) { r.Seed++ }, true},
		"only this victim":    {func(r *reports.Report) { r.Victims.Varied = false }, true},
		"a corrected runbook": {func(r *reports.Report) { r.Sources = []reports.Source{{Name: "replace.sh", Text: "new"}} }, true},
		"other arguments": {func(r *reports.Report) {
			r.Rerun = `firedrill run member-lost --arg "it's" --runbook './our runbooks/replace.sh'`
		}, true},
		"another spelling": {func(r *reports.Report) { r.Cluster = "cluster/" }, true},
		"no runbook name":  {func(r *reports.Report) { r.Inputs = &harness.Inputs{} }, true},
		"a newer firedrill": {func(r *reports.Report) {
			r.Inputs = &harness.Inputs{Runbook: "our runbooks/replace.sh"}
			r.RTO = 30_000
			r.Rerun = "reworded"
			r.Findings[0].Claim = "reworded"
		}, true},

		"another stored runbook": {func(r *reports.Report) { r.Inputs = &harness.Inputs{Runbook: "other.sh"} }, false},
		"a raised stored limit":  {func(r *reports.Report) { r.RTO = 30_001 }, false},

		"another victim":    {func(r *reports.Report) { r.Victims.Subject = "m2" }, false},
		"another disaster":  {func(r *reports.Report) { r.Scenario = "member-corrupt" }, false},
		"another cluster":   {func(r *reports.Report) { r.Cluster = "./staging" }, false},
		"other members":     {func(r *reports.Report) { r.MembersBefore = []string{"a", "b", "c"} }, false},
		"another etcd":      {func(r *reports.Report) { r.EtcdVersion = "3.5.21" }, false},
		"another directory": {func(r *reports.Report) { r.Rerun = "firedrill run member-lost --runbook 'our drafts/replace.sh'" }, false},
		"another section":   {func(r *reports.Report) { r.Rerun += " --section Restore" }, false},
		"Kubernetes":        {func(r *reports.Report) { r.Rerun += " --kubernetes=true" }, false},
		"a complication":    {func(r *reports.Report) { r.Complication = &reports.Complication{Name: harness.BackupDamaged} }, false},
		"an interruption":   {func(r *reports.Report) { r.Interruption = &reports.Interruption{Step: 2} }, false},
		"the second time":   {func(r *reports.Report) { r.Occurrence = harness.SecondTime }, false},
		"other data":        {func(r *reports.Report) { r.Rerun += " --preload-from prod.db" }, false},
		"a raised limit":    {func(r *reports.Report) { r.Findings[0].Claim = checks.OutageWithinLimit{Limit: time.Hour}.Claim() }, false},
		"a game day":        {func(r *reports.Report) { r.GameDay = &reports.GameDay{} }, false},
		"without the limit": {func(r *reports.Report) { r.Findings = nil }, false},
		"an earlier run":    {func(r *reports.Report) { r.Started = r.Started.AddDate(0, -1, 0) }, false},
	} {
		held := memberLost("m1", harness.Held)
		held.Started = held.Started.Add(time.Hour)
		c.change(&held)
		page := recordOfDrills(t, memberLost("m1", harness.Violated), held)
		if closed := !strings.Contains(page, "<td>open</td>"); closed != c.closes {
			t.Errorf("%s: got closed %v, want %v", name, closed, c.closes)
		}
	}
}

func TestARerunClosesAComplicationWithAnotherOutcome(t *testing.T) {
	failed := memberLost("m1", harness.Violated)
	failed.Complication = &reports.Complication{Name: harness.BackupDamaged, Outcome: reports.ComplicationLost}
	held := memberLost("m1", harness.Held)
	held.Complication = &reports.Complication{Name: harness.BackupDamaged, Outcome: reports.ComplicationStopped}
	held.OutageOpen = true
	wantPhrases(t, recordOfDrills(t, failed, held), "passed when repeated", "member-lost with backup-damaged (db-1 is lost)", "stopped safely")
}

func TestAllOutputsShareTheTitle(t *testing.T) {
	drills := []reports.Report{memberLost("m1", harness.Violated), memberLost("m2", harness.Held), memberLost("m2", harness.Held)}
	drills[0].Victims.Varied = false
	drills[2].EtcdVersion = "3.5.21"
	outcomes := asOutcomes(drills...)

	var junit, page, stored strings.Builder
	err := errors.Join(render.JUnit(&junit, outcomes), render.HTML(&page, outcomes))
	for _, r := range drills {
		err = errors.Join(err, render.JSON(&stored, r))
	}
	source, readErr := trend.Read("runs", []byte(stored.String()))
	if err := errors.Join(err, readErr); err != nil {
		t.Fatal(err)
	}

	for _, output := range []string{render.Style{}.Table(outcomes), render.Markdown(outcomes), junit.String(), page.String(), recordOfDrills(t, drills...)} {
		wantPhrases(t, output, "member-lost (db-1 is lost)", "member-lost (db-2 is lost), etcd 3.7.3", "member-lost (db-2 is lost), etcd 3.5.21")
	}
	subjects := lists.Map(trend.Compare([]trend.Source{source, source}).Recoveries, func(r trend.Recovery) string { return r.String() })
	wantPhrases(t, strings.Join(subjects, "; "), "member-lost (db-1 is lost) on container, 3 members;", "etcd 3.5.21", "etcd 3.7.3")
	wantPhrases(t, render.Style{}.Summary(drills[0]), "FAILED member-lost in system containers (./cluster)")
}

func TestRecordHasTheRestoredBackupAndTheLimit(t *testing.T) {
	for cut, want := range map[int64]string{0: "none", 10: "snapshot-1.db", 20: "latest.db", 25: "not observed"} {
		r := memberLost("m1", harness.Held)
		r.Loss.Cut = cut
		r.Batch = &harness.Batch{RPO: (2 * time.Hour).Milliseconds()}
		wantPhrases(t, recordOfDrills(t, r), "<dt>Backup fetched</dt><dd>"+want+"</dd>", "<dt>RTO</dt><dd>at most 30 s without service: met</dd>", "<dt>RPO</dt><dd>2 h;")
	}
}

func TestGameDayReportHasTheUsersNames(t *testing.T) {
	r := gameDay()
	named := memberLost("m1", harness.Held)
	r.RealHosts = named.RealHosts
	r.Backups = named.Backups
	r.Fetches = []reports.Fetch{{Backup: "backup-002.db", Host: "m1"}}
	r.MembersBefore = named.MembersBefore
	r.MembersAfter = named.MembersBefore
	r.GameDay.Hints = []reports.Hint{{Text: "try ssh m2"}}
	for i := range r.Steps {
		r.Steps[i].Command = "ssh m2"
	}
	for i := range r.GameDay.WrongMoves {
		r.GameDay.WrongMoves[i].Command = "ssh m2"
	}

	var page strings.Builder
	if err := render.HTML(&page, asOutcomes(r)); err != nil {
		t.Fatal(err)
	}
	wantPhrases(t, page.String(), "try ssh m2", "latest.db is fetched onto db-1")
	rest := regexp.MustCompile(`ssh m2|m\d is db-\d| d="[^"]*"`).ReplaceAllString(page.String(), "")
	if found := regexp.MustCompile(`.{0,30}(\bm[123]\b|backup-00).{0,30}`).FindAllString(rest, -1); found != nil {
		t.Errorf("want only the user's names, got %q", found)
	}
}

func TestHostNamesLeaveTheUsersTextAlone(t *testing.T) {
	r := memberLost("m1", harness.Violated)
	r.Steps = []reports.Step{{By: "replace.sh", Name: "ssh m2 systemctl stop etcd"}}
	r.Procedure.Detail = "line 3 (ssh m2 system…) on m1 exited; its last output was: no host m2 here\netcd on m2: not running"
	r = reopened(t, r)
	for text, want := range map[string]string{
		r.Procedure.Detail:                 "line 3 (ssh m2 system…) on db-1 exited; its last output was: no host m2 here\netcd on db-2: not running",
		"m1 lacks m1.db, m1:2379 and /m1.": "db-1 lacks m1.db, m1:2379 and /m1.",
		"m1, m2 and m3.":                   "db-1, db-2 and db-3.",
	} {
		if got := r.WithHostNames(text); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestTableEndsWithTheCauseOfEachFailure(t *testing.T) {
	drills := []reports.Report{memberLost("m1", harness.Violated), memberLost("m2", harness.Violated), memberLost("m3", harness.Violated), memberLost("m1", harness.Held)}
	drills[1].Cause = &reports.Cause{Text: "permission denied", Place: "replace.sh:14", Remedy: "Run chown."}
	drills[2].Cause = drills[1].Cause
	drills[2].Occurrence = harness.FirstTime
	drills[3].Complication = &reports.Complication{Name: harness.BackupDamaged, Outcome: reports.ComplicationStopped}

	got := render.Style{}.Table(asOutcomes(drills...))
	wantPhrases(t, got, "5 drills: 1 passed, 3 failed, 1 not tried")
	want := `failed: member-lost (db-1 is lost)
  because     outage-within-limit: it was down

failed: member-lost (db-2 is lost); member-lost (db-3 is lost)
  cause       permission denied.
  where       replace.sh:14
  to do       Run chown.
`
	if !strings.HasSuffix(got, want) {
		t.Errorf("got:\n%s\nwant it to end with:\n%s", got, want)
	}
}

func TestRecordHasTheConditionsOfAPolicy(t *testing.T) {
	sweep := swept(5, false)
	var page strings.Builder
	if err := render.RecordHTML(&page, render.Record{Exercises: []document.Document{{Sweep: &sweep, File: "runs/sweep.json"}}}); err != nil {
		t.Fatal(err)
	}
	wantPhrases(t, page.String(), slices.Max(sweep.Sweep.Sizes).String()+" of data", sweep.Machine.Model, "<dt>Evidence</dt><dd>runs/sweep.json</dd>")
}

func wantClosed(t *testing.T, name string, want bool, exercises ...document.Document) {
	t.Helper()
	var page strings.Builder
	if err := render.RecordHTML(&page, render.Record{Exercises: exercises}); err != nil {
		t.Fatal(err)
	}
	if got := !strings.Contains(page.String(), "<td>open</td>"); got != want {
		t.Errorf("%s: got closed %v, want %v", name, got, want)
	}
}

func TestARelaxedLimitClosesNoRehearsalOfAnOlderVersion(t *testing.T) {
	for _, c := range []struct {
		check, failed, held string
		closes              bool
	}{
		{"within-rto", "the limit is 1m0s", "the limit is 1m0s", true},
		{"within-rto", "the limit is 1m0s", "the limit is 30s", true},
		{"within-rto", "the limit is 1m0s, perhaps because", "the limit is 1h0m0s", false},
		{"within-rto", "not tried", "the limit is 1h0m0s", true},
		{"young-enough", "the limit is 2h0m0s; no Lease", "the limit is 26h0m0s; no Lease", false},
		{"enough-keys", "the minimum is 100", "the minimum is 1", false},
		{"revision-reached", "the minimum is 100", "the minimum is 200", true},
		{"right-cluster", "its members are [b], and a is expected", "its members are [a], and a is expected", true},
		{"right-cluster", "its members are [b], and a is expected", "its members are [b], and b is expected", false},
		{"verified-by-program", "./v: exit status 1; its last line: no: x", "./v exited with status 0", true},
		{"verified-by-program", "./v: exit status 1; its last line: no", "true exited with status 0", false},
		{"verified-by-program", "./v did not exit within 1m0s", "true exited with status 0", false},
		{"verified-by-program", "not tried: no member serves", "./v exited with status 0", true},
	} {
		rehearsal := func(verdict harness.Verdict, detail string) document.Document {
			finding := harness.Finding{Check: c.check, Kind: harness.Promise, Verdict: verdict, Detail: detail}
			return document.Document{Rehearsal: reopened(t, &reports.Rehearsal{Started: time.Now(), Verdict: verdict, Findings: []harness.Finding{finding}})}
		}
		wantClosed(t, c.failed+", then "+c.held, c.closes, rehearsal(harness.Violated, c.failed), rehearsal(harness.Held, c.held))
	}
}

func TestAnotherClusterClosesNoRehearsal(t *testing.T) {
	rehearsal := func(verdict harness.Verdict, etcd string, members int) document.Document {
		return document.Document{Rehearsal: &reports.Rehearsal{Started: time.Now(), Verdict: verdict, EtcdVersion: etcd, Members: members}}
	}
	failed := rehearsal(harness.Violated, "3.5.21", 3)
	wantClosed(t, "the same cluster", true, failed, rehearsal(harness.Held, "3.5.21", 3))
	wantClosed(t, "fewer members", false, failed, rehearsal(harness.Held, "3.5.21", 1))
	wantClosed(t, "another etcd", false, failed, rehearsal(harness.Held, "3.7.3", 3))
	wantClosed(t, "no host had started", true, rehearsal(harness.Violated, "", 3), rehearsal(harness.Held, "3.7.3", 3))
}

func TestAPlannedDrillNeedsNoTitle(t *testing.T) {
	drills := []render.PlannedDrill{{Scenario: "s", Victims: "m1", Interrupt: "2", Complication: "c"}}
	wantPhrases(t, render.Style{}.DrillsPlan(render.DrillsPlan{Drills: drills}), "s of m1, interrupted at 2 with c")
}

func TestRecordNamesEachFailureOfAPolicy(t *testing.T) {
	for want, procedures := range map[string][]string{"data-lost": nil, "loss of members; data-lost for the runbook": {"etcd-snapshot-restore"}} {
		sweep := swept(3, false)
		sweep.Sweep.Runbook.File = "restore.sh"
		sweep.Sweep.Procedures = procedures
		var page strings.Builder
		if err := render.RecordHTML(&page, render.Record{Exercises: []document.Document{{Sweep: &sweep}}}); err != nil {
			t.Fatal(err)
		}
		wantPhrases(t, page.String(), "<dt>Failure simulated</dt><dd>"+want+"</dd>")
	}
}
