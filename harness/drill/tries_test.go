package drill_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/etcd-firedrill/firedrill/fixtures/testdata/needs"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/port"
	"github.com/etcd-firedrill/firedrill/recovery"
	"github.com/etcd-firedrill/firedrill/reports"
)

// secured is a small drill with TLS and a backup job, whose etcd is started again with these arguments of {{manifest}}.
func secured(flags string, then ...harness.Step) harness.Scenario {
	s := stopped()
	s.Given.TLS = harness.TLSFiles{
		CA: "/pki/ca.crt", Cert: "/pki/etcd.crt", Key: "/pki/etcd.key", PeerCert: "/pki/etcd.crt", PeerKey: "/pki/etcd.key",
		ClientCert: "/pki/root.crt", ClientKey: "/pki/root.key",
	}
	s.Backups.Every = 500 * time.Millisecond
	s.Recover = append(stepList{
		{Name: "change the manifest", On: harness.Everyone, Do: harness.Script("cat >/root/etcd.yaml <<'EOF'\n{{manifest name " + flags + "}}EOF")},
		startAgain,
		{Name: "wait until etcd serves", On: harness.Everyone, Await: true, Do: harness.Script("{{etcdctl name}} endpoint health")},
	}, then...)
	s.Promises = append(s.Promises, check.CredentialsRequired{}, check.BackupJobWorks{})
	return s
}

// listening sets a flag to URLs with the host's address, for which each %[1]s stands. Its port is 2379, so a digit may follow.
func listening(flag, urls string) string {
	return fmt.Sprintf("(printf `%s=%s` (slice (client name) 8)) ", flag, urls)
}

func resultOf(t *testing.T, report reports.Report, c harness.Check) string {
	t.Helper()
	at := slices.IndexFunc(report.Findings, func(f harness.Finding) bool { return f.Check == c.Name() })
	if at < 0 {
		return "left out"
	}
	return report.Findings[at].Verdict.String() + ": " + report.Findings[at].Detail
}

func TestEveryKindOfPortIsTried(t *testing.T) {
	t.Parallel()
	more := listening("listen-client-urls", "https://%[1]s,http://%[1]s1") + listening("listen-client-http-urls", "https://%[1]s2,http://%[1]s3") +
		listening("listen-metrics-urls", "http://%[1]s4")
	for name, c := range map[string]struct {
		flags  string
		auth   bool
		served []string
	}{
		"without authentication": {more, false, []string{"23791", "23793"}},
		"without the gateway":    {more + "`enable-grpc-gateway=false`", false, []string{"23791"}},
		"with authentication":    {more, true, nil},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := secured(c.flags)
			s.Given.Auth = c.auth
			report, err := newRig(t).run(t.Context(), t, s, drill.Options{})
			if err != nil {
				t.Fatal(err)
			}
			ev, done, err := drill.OpenEvidence(report.Directory)
			if err != nil {
				t.Fatal(err)
			}
			defer done()
			var served []string
			for _, p := range slices.Concat(ev.PortsBefore, ev.PortsAfter) {
				if p.Error != "" {
					t.Errorf("%s: got %s, want no error", p.URL, p.Error)
				}
				if p.Served {
					served = append(served, p.URL[strings.LastIndex(p.URL, ":")+1:])
				}
			}
			if diff := cmp.Diff(c.served, served); diff != "" || len(ev.PortsBefore) != 2 || len(ev.PortsAfter) != 5 {
				t.Errorf("got the ports %+v before and %+v after, want 2 and 5; served (-want +got):\n%s", ev.PortsBefore, ev.PortsAfter, diff)
			}
			says(t, resultOf(t, report, check.BackupJobWorks{}), "held: the built-in backup job took a backup")
			if slices.ContainsFunc(ev.Backups, func(b harness.Backup) bool { return b.Begun >= ev.Marks[harness.ProcedureBegan] }) {
				t.Errorf("the last backup is among those of the job: %+v", ev.Backups)
			}
		})
	}
}

func TestABackupOfALargeDatabaseIsVerified(t *testing.T) {
	needs.Declare(t, needs.Hosts, needs.Slow)
	t.Parallel()
	s := secured("")
	s.Backups.Every = 2 * time.Second
	report := newRig(t).held(t, s, drill.Options{PreloadKeys: 9000, ValueSize: 4000, Rate: 50})
	says(t, resultOf(t, report, check.BackupJobWorks{}), "which passed verification")
}

// One drill has all these mistakes, because each is found by a check of its own.
func TestCarelessRecoveryFailsEveryTry(t *testing.T) {
	needs.Declare(t, needs.Hosts, needs.Slow)
	t.Parallel()
	reserved, err := port.Reserve()
	if err != nil {
		t.Fatal(err)
	}
	defer reserved.Release()
	local := fmt.Sprintf("http://127.0.0.1:%d", reserved.Number)
	s := secured(listening("listen-client-urls", "https://%[1]s,"+local)+"`force-new-cluster=true`",
		harness.Step{Name: "tidy up", On: harness.Everyone, Do: harness.Script("rm /pki/root.key")})
	s.Promises = append(s.Promises, check.RestartKeepsMembers{}, check.AsSafeAsBefore{Expected: []string{"listen-client-urls"}})
	report, err := newRig(t).run(t.Context(), t, s, drill.Options{})
	if err != nil {
		t.Fatal(err)
	}
	says(t, resultOf(t, report, check.CredentialsRequired{}), "violated: m1 serves a client without credentials at "+local)
	says(t, resultOf(t, report, check.BackupJobWorks{}), "violated: backups no longer work")
	says(t, resultOf(t, report, check.AsSafeAsBefore{}), "violated: on m1, force-new-cluster was absent and is now true")
}

func TestAUserThatCanNoLongerWriteIsFound(t *testing.T) {
	needs.Declare(t, needs.Hosts, needs.Slow)
	t.Parallel()
	s := secured("", harness.Step{Name: "let the app only read", On: harness.Everyone, Do: harness.Script(
		`{{etcdctl name}} role add reader && {{etcdctl name}} role grant-permission reader read "" --prefix &&
{{etcdctl name}} user grant-role app reader && {{etcdctl name}} user revoke-role app app`)})
	s.Given.Auth, s.Promises = true, append(s.Promises, check.UsersBind{})
	report, err := newRig(t).run(t.Context(), t, s, drill.Options{})
	if err != nil {
		t.Fatal(err)
	}
	at := slices.IndexFunc(report.Findings, func(f harness.Finding) bool { return f.Check == check.UsersBind{}.Name() })
	says(t, strings.Join(report.Findings[at].Offending, "\n"), "app was refused a write under")
}

func TestAScriptThatCannotBeFollowedIsInconclusive(t *testing.T) {
	needs.Declare(t, needs.Hosts, needs.Slow)
	t.Parallel()
	const manifest = `{apiVersion: v1, kind: Pod, metadata: {name: etcd}, spec: {containers: [{name: etcd, image: etcd, command: [sh, -c, ". /etc/default/etcd; exec etcd"]}]}}`
	path := filepath.Join(t.TempDir(), "runbook.sh")
	script := "#!/bin/sh\nfiredrill host exec m1 -- sh -c 'cat >" + harness.ManifestPath + "' <<'EOF'\n" + manifest + "\nEOF\n"
	if err := os.WriteFile(path, []byte(script), 0o700); err != nil {
		t.Fatal(err)
	}
	s := stopped()
	s.Recover = recovery.Runbook{Path: path}
	report, err := newRig(t).run(t.Context(), t, s, drill.Options{Patience: time.Second})
	if err != nil || report.Verdict != harness.Inconclusive {
		t.Fatalf("got %s, %v, want the verdict inconclusive", report.Verdict, err)
	}
	says(t, resultOf(t, report, check.EtcdWasObserved{}), "cannot analyze the script of etcd: it reads /etc/default/etcd")
	says(t, resultOf(t, report, check.ComponentsRunning{}), "held")
}

func TestPromisesThatDoNotApplyAreLeftOut(t *testing.T) {
	t.Parallel()
	s := stopped()
	s.Promises = append(s.Promises, check.CredentialsRequired{}, check.BackupJobWorks{}, check.QuotaHasRoom{})
	report := newRig(t).held(t, s, drill.Options{})
	says(t, resultOf(t, report, check.CredentialsRequired{}), "left out")
	says(t, resultOf(t, report, check.BackupJobWorks{}), "left out")
	says(t, resultOf(t, report, check.QuotaHasRoom{}), "held")
}
