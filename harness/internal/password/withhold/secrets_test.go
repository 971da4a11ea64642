package withhold

import (
	"encoding/base64"
	"encoding/hex"
	"flag"
	"fmt"
	"math/rand/v2"
	"net/url"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness/internal/password"
)

var randomSecrets = flag.Int("secrets", 2000, "how many random secrets of each alphabet to print")

const runbook = `#!/bin/bash
set -euo pipefail
dir=$(mktemp -d) && cd "${dir%/*}" || exit 1
for host in "${HOSTS[@]}"; do ssh "$host" 'sudo systemctl stop etcd 2>&1 | sed "s/^/>> /"'; done
etcdutl snapshot restore /srv/Quokka_2/latest.db --bump-revision 1000000000
`

func newDrillFilter() *Filter {
	f := ForSecrets(time.Date(2027, 1, 8, 9, 0, 0, 0, time.UTC))
	f.LearnHosts("m1", "m2", "m3", "db-1", "k8smaster1", "dc1etcd01.prod.example.net")
	f.Learn(runbook, "http://db-1:2379 http://db-1:2380")
	return f
}

var placeholders = regexp.MustCompile(`\[withheld-[0-9a-f]{6}\]`)

func TestNoRandomSecretAppearsInWholeOrInHalf(t *testing.T) {
	const (
		lower  = "abcdefghijklmnopqrstuvwxyz"
		digits = "0123456789"
		alnum  = lower + "ABCDEFGHIJKLMNOPQRSTUVWXYZ" + digits
	)
	contexts := []string{
		"@", "+ curl -u ops:@ https://db-1:2379/health", `{"name":"root","token":"@","host":"m1"}`, "PAGER=@", "--password=@",
		"mv: cannot stat '/var/lib/etcd/@': No such file or directory", "https://db-1:2379/ping/@?retry=1", "\x1b[1;31m@\x1b[0m",
		`"stdout": "failed\n@\nretrying"`, "m1=http://m1:2380,@,m2=http://m2:2380", "backup-@.db", "token@end", "@…",
	}
	encodings := []func(string) string{
		func(s string) string { return s },
		func(s string) string { return base64.StdEncoding.EncodeToString([]byte(s)) },
		func(s string) string { return hex.EncodeToString([]byte(s)) },
		url.QueryEscape,
	}

	f := newDrillFilter()
	random := rand.New(rand.NewPCG(1, 2))
	for _, alphabet := range []string{lower, digits, digits + "abcdef", alnum, alnum + "-_", alnum + "+/", alnum + "!@#$%^&*-_.", alnum + "!\"#$%&'()*+,-./:;<=>?@[\\]^_`{|}~"} {
		for range *randomSecrets {
			secret := make([]byte, 12+random.IntN(2)*random.IntN(40))
			for i := range secret {
				secret[i] = alphabet[random.IntN(len(alphabet))]
			}
			for _, encode := range encodings {
				printed := encode(string(secret))
				line := strings.Replace(contexts[random.IntN(len(contexts))], "@", printed, 1)
				got := f.Text(line)
				shown := placeholders.ReplaceAllString(got, " ")
				if half := len(printed) / 2; strings.Contains(shown, printed[:half]) || strings.Contains(shown, printed[len(printed)-half:]) {
					t.Errorf("got %q for %q, want neither half of %q", got, line, printed)
				}
			}
		}
	}
}

func TestMessagesAndFactsAreShown(t *testing.T) {
	f := newDrillFilter()
	for line := range strings.Lines(runbook + `ssh: connect to host k8smaster1 port 22: Connection refused
root@dc1etcd01.prod.example.net: Permission denied (publickey,password).
mv: cannot move '/var/lib/etcd' to '/var/lib/etcd.old-1799398800': Device or resource busy
tar: /var/backups/etcd/snapshot-20270108T085959Z.tar.gz: Cannot open: No such file or directory
m1=https://10.0.0.1:2380,m2=https://[fd00::2]:2380,m3=https://m3:2380,db-1=http://db-1:2380
2027-01-08T09:00:01.123456Z	info	snapshot/v3_snapshot.go:305	restoring snapshot	{"path": "/srv/Quokka_2/latest.db"}
{"level":"warn","error":"rpc error: code = DeadlineExceeded desc = context deadline exceeded","took":"1m30.000123s"}
Job for etcd.service failed because the control process exited with error code.
fatal: [db-1]: FAILED! => {"changed": true, "msg": "non-zero return code", "stderr_lines": ["failed\nretrying"], "rc": 1}
ConnectionRefusedError: [Errno 111] Connection refused
curl: (60) SSL certificate problem: unable to get local issuer certificate
-rw-r--r-- 1 etcd etcd 2.1M Jan  8 09:00 latest.db
/var/lib/etcd/.staging/20270108T085959Z-Kheb6KWcWl/member/wal/0000000000000002-00000000001e86d9.wal /tmp/tmp.Hu2rc2cdr0
restoring /mnt/etcd-backups/etcd-20270108T085959Z-r1000712-db-1.tar.age
+------------------+---------+--------+--------+
TASK [Stop etcd] ***************************************
` + "\x1b[0;31mERROR\x1b[0m: ‘/var/lib/etcd’ → IPv4, TLSv1.3, k8smast…\n") {
		if got := f.Text(line); got != line {
			t.Errorf("got %q, want %q", got, line)
		}
	}
	if f.HasWithheld() {
		t.Error("got HasWithheld, want false")
	}
}

// marked matches the part of a text that a test expects a placeholder for.
var marked = regexp.MustCompile(`«[^»]*»`)

func expectWithheld(t *testing.T, filter func(string) string, texts ...string) {
	t.Helper()
	for _, text := range texts {
		got := filter(strings.NewReplacer("«", "", "»", "").Replace(text))
		if placeholders.ReplaceAllString(got, "«»") != marked.ReplaceAllString(text, "«»") {
			t.Errorf("got %q, want %q", got, text)
		}
		if again := filter(got); again != got {
			t.Errorf("got %q, want %q unchanged", again, got)
		}
	}
}

func TestOnlyTheUnknownPartOfAWordIsWithheld(t *testing.T) {
	f := newDrillFilter()
	expectWithheld(t, f.Text,
		"cannot stat '/tmp/old.«Ab3dE9fGhi»/restore.db': No such file",
		"https://ops:«s3cr3t!x@»k8smaster1:2379/health",
		`{"token":"«aB#9%zz&Qq»","host":"m1"}`,
		"card «1234-5678-9012-3456», account «493817493817»",
		"«Zq7»-Password and «Password123»",
		"«r4938170» and «r1000712x»",
	)
	if a, b := f.Text("/tmp/Ab3dE9fGhi"), f.Text("--data-dir='/tmp/Ab3dE9fGhi/member'"); !strings.Contains(b, a) {
		t.Errorf("got %q and %q, want the same placeholder", a, b)
	}
}

func TestALoneNumberIsShown(t *testing.T) {
	expectWithheld(t, newDrillFilter().Text,
		"backup has 204800 bytes, expected at least 104857600",
		`{"revision":12345678901,"size":2345678} (4938170), size=4938170.`,
		"«123456789012» «493817-493817» «493817!x» «x493817»",
	)
}

func TestANumberThatMayBeASecretOrDataIsWithheld(t *testing.T) {
	f := newDrillFilter()
	f.DenyNumbers("LOGIN=ops:493817")
	expectWithheld(t, f.Text, "pin «493817» of 204800")
	f.HideNumbers()
	expectWithheld(t, f.Text, "pin «493817» of «204800»")
	expectWithheld(t, New().Text, "error: «204800»")
}

func TestAChangeOfWritingSystemEndsAWord(t *testing.T) {
	const script = `backup=/var/backups/etcd/latest.db what=スナップショット
echo "バックアップ${backup}が小さすぎます（${size}バイト）" "${what}を${host}で復元しました。"
echo "备份${backup}太小，已停止恢复" "백업 ${backup}이 없습니다" "ไฟล์${backup}เล็กเกินไป" "Ошибка:${backup}" "Größe:${size}"`
	for _, f := range []*Filter{newDrillFilter(), New()} {
		f.Learn(script, "k8smaster1")
		expectWithheld(t, f.Text,
			"バックアップ/var/backups/etcd/latest.dbが小さすぎます（20480バイト）",
			"スナップショットをk8smaster1で復元しました。",
			"备份/var/backups/etcd/latest.db太小，已停止恢复",
			"백업 /var/backups/etcd/latest.db이 없습니다",
			"ไฟล์/var/backups/etcd/latest.dbเล็กเกินไป",
			"Ошибка:/var/backups/etcd/latest.db Größe:20480",
			"バックアップ«zJr4i0B3JrTA»が小さすぎます",
			"latest.db«芝麻开门»",
		)
	}
	f := newDrillFilter()
	f.Learn(script)
	expectWithheld(t, f.Text, "（104857600バイト）", "（1.5GiBバイト）", "备份2027-01-08T09:00:01Z太小", "«Größenwahn»")
}

func TestEtcdsOwnLogStaysReadable(t *testing.T) {
	f := newDrillFilter()
	expectWithheld(t, f.EtcdLog,
		`{"level":"info","ts":"2027-01-08T09:00:00Z","msg":"added member","added-peer-id":"8e9e05c52164694d","size":12345678}`,
		"\tgo.etcd.io/raft/v3@v3.6.0/log.go:324 +0x1a5f3c",
		`{"level":"warn","ts":"2027-01-08T09:00:00Z","msg":"unrecognized environment variable","environment-variable":"ETCD_KEY=«zJr4i0B3JrTA»"}`,
		`{"level":"info","ts":"2027-01-08T09:00:00Z","msg":"starting an etcd server","name":"m1","initial-cluster-token":"«zJr4i0B3JrTA»"}`,
		"+ export TOKEN=«zJr4i0B3JrTA»",
	)
}

// output returns logs, traces and errors, whose times, numbers and secrets differ in each line.
func output() string {
	random := rand.New(rand.NewPCG(1, 2))
	var text strings.Builder
	for range 200 {
		at := time.Unix(1799398800, random.Int64N(1e12)).UTC()
		fmt.Fprintf(&text, `%s etcd[812]: applied an entry of the log at index %d in term 7
{"level":"info","ts":"%s","caller":"snapshot/v3_snapshot.go:305","msg":"restoring snapshot","path":"/var/lib/etcd"}
+ curl -s -m 1 -H 'Authorization: Bearer %x' https://db-1:2379/health
ssh: connect to host k8smaster1 port 22: Connection refused
`, at.Format(time.DateTime), random.IntN(1e6), at.Format(time.RFC3339Nano), random.Uint64())
	}
	return text.String()
}

func TestKnownTextNeedsNoMemory(t *testing.T) {
	f := newDrillFilter()
	known := strings.Repeat("/var/lib/etcd", 100_000)
	// The count includes the runtime's own allocations. The mean of several runs is rounded down, which removes them.
	if got := testing.AllocsPerRun(10, func() { f.Text(known) }); got > 0 {
		t.Errorf("got %v allocations for a long known text, want none", got)
	}
}

// BenchmarkText filters the file that FIREDRILL_BENCH_TEXT names. Without one, the filter for secrets should reach 50 MB/s.
func BenchmarkText(b *testing.B) {
	text := output()
	if file := os.Getenv("FIREDRILL_BENCH_TEXT"); file != "" {
		content, err := os.ReadFile(file)
		if err != nil {
			b.Fatal(err)
		}
		text = string(content)
	}
	for name, f := range map[string]*Filter{"secrets": newDrillFilter(), "data": New()} {
		b.Run(name, func(b *testing.B) {
			b.SetBytes(int64(len(text)))
			b.ReportAllocs()
			for b.Loop() {
				f.Text(text)
			}
		})
	}
}

func TestAProgramsOutputIsNeverTakenForOurOwnText(t *testing.T) {
	const secret = "qzvkwmxplrtb"
	f := newDrillFilter()
	event := "prepare zqxjvw: " + password.Quote("login “root” failed for "+secret) + ", and " + "“then for " + secret
	f.Learn(event)

	for _, shown := range []string{f.Exits(event), f.EtcdLog("fatal error: cannot log in with " + secret), f.EtcdLog("panic: " + secret), f.Text(secret)} {
		if strings.Contains(shown, secret) {
			t.Errorf("got %q, want it without the secret", shown)
		}
	}
	if got, want := f.Exits(event), `prepare zqxjvw: “login "root" failed for [withheld-`; !strings.HasPrefix(got, want) {
		t.Errorf("got %q, want it to begin with %q", got, want)
	}
}
