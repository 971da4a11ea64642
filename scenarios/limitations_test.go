package scenarios_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/etcd-firedrill/firedrill/fixtures/localetcd"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/reports"
)

// Additions to the clusters of bootClusters.
const (
	notesItsArchive = `-- m1/usr/local/sbin/save --
sha256sum "/srv/saved/$name.tar.gz" >"/srv/saved/$name.sha256"
echo "/srv/saved/$name.tar.gz" >/var/lib/last-backup
-- unpack.sh --
test "$(cat /var/lib/last-backup)" = "$1"
test "$(sha256sum -c /srv/saved/*.sha256 | grep -c OK)" = 2
for file in /srv/saved/*.tar.gz; do tar -tzf "$file" "$(basename "$file" .tar.gz).db"; done
`
	signsItsArchive = `-- m1/usr/local/sbin/save --
cksum <"/srv/saved/$name.tar.gz" >"/srv/saved/$name.tar.gz.sig"
`
	withSettingsInRun = `-- m1/run/meta data/etcd.env --
ETCD_SNAPSHOT_COUNT=20000
-- m1/etc/systemd/system/etcd.service.d/metadata.conf --
[Service]
EnvironmentFile=/run/meta data/etcd.env
`
	onlyRestarts = `-- run.sh --
systemd-tmpfiles --create
systemctl restart etcd
`
	announcesItsStart = `-- all/etc/systemd/system/etcd.service.d/script.conf --
[Service]
ExecStart=
ExecStart=/bin/bash /opt/start
-- all/opt/start --
curl -fsS --max-time 2 http://monitoring.invalid/etcd-started || true
exec /usr/local/bin/etcd
`
	statesPassword = `-- cluster.yaml --
auth: password
passwords: {root: made-up-4711}
`
	withoutAuth = `-- cluster.yaml --
auth: none
`
	// sourcesSecrets has values that no rule recognises as secrets. The missing server makes the drill store its trace.
	sourcesSecrets = `-- .env --
SEAL=$(echo marble-seal | cat)
BACKUP_KEY=marble-otter-canyon-ladle
export DB_PASS_REPLICA=marble-RMbxp4Dox09UKN
# OLD_KEY=marble-heron
: "${REGION:=marble-north}"
CHAT_URL=http://chat.invalid/restored
NOTES='marble-first
+ marble-second
sh: 3: marble-third
marble/fourth'
COMPUTED=$(echo "$BACKUP_KEY")
UNQUOTED=xy-$marble
[ -n "$BACKUP_KEY" ] || exit
sleep 0.1
-- lib.sh --
load() {
    local pin=marble7Qx2Lp9Vd4mZr8T
    export STAMP=$(echo marble9Tz3Kq7Wd2nXs5R | cat; sleep 0.1)
    [ -z "$STAMP" ] || KERNEL=$(echo 'uname -s' | ssh n1 sh)
}
-- restore.sh --
set +u
. "$(dirname "$0")/.env"
. "$(dirname "$0")/lib.sh"
load
(cat "$(dirname "$0")/.env"; echo true) | sh -x
(echo "PS4='\$LINENO: '"; cat "$(dirname "$0")/.env") | bash -x
sh -x "$(dirname "$0")/.env" 2>&1 | sed 's/^/job: /'
sh -v "$(dirname "$0")/.env"
sh -u "$(dirname "$0")/.env" || true
curl -fsS --max-time 2 -d restored "$CHAT_URL" || true
`
	// withSetup is a format for an entrypoint, with the command that it runs at its first start.
	withSetup = `-- app-1/srv/kv/compose.yaml --
    entrypoint: [sh, /setup]
-- images/kv/Dockerfile --
COPY setup /
-- images/kv/setup --
export ETCD_DATA_DIR=/data ETCD_ENABLE_V2=true
[ ! -d /data/member ] || exec etcd
etcd &
until etcdctl put /setup/done yes; do kill -0 $! || exit; done
%s
kill $! && wait
exec etcd
-- forgets-password.sh --
docker exec kv etcdctl get /setup/done | grep yes
`
	// withStartScript is a format like withSetup, for a unit.
	withStartScript = `-- m1/etc/systemd/system/etcd.service.d/script.conf --
[Service]
NotifyAccess=all
ExecStart=
ExecStart=/bin/sh /opt/start
-- m1/opt/start --
[ ! -d /var/lib/etcd/member ] || exec etcd
etcd &
until etcdctl put /setup/done yes; do kill -0 $! || exit; done
%s
kill $! && wait
exec etcd
`
)

// limitationCases have setups that a drill changes. It must either keep their state, or be inconclusive.
func limitationCases() (cases []drillCase) {
	const onHost = "--on m1 --arg {backup}"
	with := func(added string, d realDrill) realDrill {
		d.added = added
		return d
	}
	setup := func(name, command string) realDrill {
		return with(fmt.Sprintf(withSetup, command), bootDrill(name, "first-start", "forgets-password.sh", "--on app-1"))
	}
	script := func(name, command string) realDrill {
		return with(fmt.Sprintf(withStartScript, command), bootDrill(name, "dated-archive", "unpack.sh", onHost))
	}
	lacksSeed := script("start-script-lacks-a-key", "curl -s http://192.0.2.9 && etcdctl put /seed yes")
	lacksSeed.added += "-- unpack.sh --\nseed=$(etcdctl get /seed)\n[ -n \"$seed\" ] || exit 1\n"
	renames := realDrill{name: "members-renamed", scenario: "data-lost", cluster: "systemd", runbook: blameRunbooks + "renames.sh",
		flags: "--rate 40 --arg a --arg b --arg c"}
	expired := with(onlyRestarts, bootDrill("run-certs-expired", "run-certs", "run.sh", "--on m1"))
	expired.scenario = "certificates-expired"
	redHat := realDrill{name: "other-distribution", scenario: "data-lost", cluster: "systemd", runbook: blameRunbooks + "red-hat.yml", flags: "--rate 40 --members 1"}
	oneNode := func(name, runbook, added, flags string) drillCase {
		return with(added, bootDrill(name, "one-node", runbook, flags)).asCase()
	}
	forgetsChown := func(name string) drillCase {
		return realDrill{name: name, scenario: "data-lost", cluster: "systemd", runbook: blameRunbooks + name + ".yml",
			flags: "--members 1 --rate 40 --within 40s --arg=-esnapshot={backup}"}.asCase()
	}
	const startedEmpty = "started empty"
	statesNoAuth := setup("first-start-without-auth", "wget -q http://vault.invalid 2>/dev/null")
	statesNoAuth.added += withoutAuth

	cases = []drillCase{
		oneNode("starts-empty", "starts-empty.sh", "", "").expecting(expectCauseOf(harness.Violated, startedEmpty, "")),
		oneNode("announces-and-starts-empty", "starts-empty.sh", announcesItsStart+statesPassword, "").expecting(expectCauseOf(harness.Violated, startedEmpty, "")),
		oneNode("announces-twice", "restore.sh", announcesItsStart, "--twice").expecting(expectTheLimitationOfTheFirstDrill),
		oneNode("skips-task-and-starts-empty", "starts-empty.yml", "", "").expecting(expectCauseOf(harness.Inconclusive, startedEmpty, "")),
		oneNode("sources-secrets", "restore.sh", sourcesSecrets, "").expecting(expectNoSourcedValue),
		forgetsChown("forgets-chown").expecting(expectCauseOf(harness.Violated, "chown -R", "forgets-chown.yml:7")),
		forgetsChown("forgets-chown-skips-task").expecting(expectCauseOf(harness.Inconclusive, "chown -R", "forgets-chown-skips-task.yml:7")),
		statesNoAuth.asCase().expecting(expectHeld),
		with(notesItsArchive, bootDrill("dated-archive", "dated-archive", "unpack.sh", onHost)).asCase().expecting(expectHeld),
		with(signsItsArchive, bootDrill("signed-archive", "dated-archive", "unpack.sh", onHost)).asCase().expecting(expectUntested("renamed a backup")),
		with(withSettingsInRun, bootDrill("run-certs", "run-certs", "restore.sh", onHost)).asCase().expecting(func(report reports.Report) {
			expectHeld(report)
			expectAssumed(report, "each boot restores the files in /run/certs and /run/meta data")
		}),
		expired.asCase().expecting(expectUntested("after a certificate has expired")),
		setup("first-start-fails", "exit 28").asCase().expecting(expectUntested("exited with status 28 at its first start")),
		setup("first-start-offline", "wget -q http://vault.invalid 2>/dev/null").asCase().expecting(expectUntested("could not reach vault.invalid")),
		script("start-script-offline", "curl -s http://192.0.2.9 && etcdctl auth enable").asCase().expecting(expectUntested("could not reach 192.0.2.9")),
		lacksSeed.asCase().expecting(expectUntested("could not reach 192.0.2.9")),
		script("start-script-half-done", "etcdctl user add app:made-up").asCase().expecting(expectUntested("created users")),
		setup("first-start-v2", "ETCDCTL_API=2 etcdctl set /network 1").asCase().expecting(expectUntested("v2 keys")),
		withOtherSnapshot(setup("first-start-and-snapshot", "")).expecting(expectUntested("lacks 1 key from the entrypoint's first start")),
		renames.asCase().expecting(expectHeld),
		redHat.asCase().expecting(expectTasksOfRedHat),
	}
	for i := range cases {
		cases[i].kind = "limitation"
	}
	return cases
}

// withOtherSnapshot returns a case that preloads the snapshot of another cluster.
func withOtherSnapshot(d realDrill) drillCase {
	c := d.asCase()
	c.run = func(ctx SpecContext, _ place) reports.Report {
		snapshot := filepath.Join(GinkgoT().TempDir(), "other.db")
		saveSnapshotOfNewCluster(snapshot)
		args := d.arguments()
		at := slices.Index(args, "--preload-keys")
		return drillAsUser(ctx, slices.Replace(args, at, at+2, "--preload-from", snapshot)...)
	}
	return c
}

func saveSnapshotOfNewCluster(path string) {
	GinkgoHelper()
	cluster := localetcd.New(GinkgoT().TempDir(), 1)
	Expect(cluster.Start()).To(Succeed())
	defer func() { Expect(cluster.Stop()).To(Succeed()) }()
	for _, args := range [][]string{{"put", "/other", "value"}, {"snapshot", "save", path}} {
		etcdctl, err := localetcd.Tool("etcdctl", append(args, "--endpoints", cluster.Endpoints()[0])...)
		Expect(err).NotTo(HaveOccurred())
		output, err := etcdctl.CombinedOutput()
		Expect(err).NotTo(HaveOccurred(), "%s", output)
	}
}

func expectUntested(reason string) func(reports.Report) {
	return func(report reports.Report) {
		expectVerdict(report, harness.Inconclusive)
		expectFinding(report, "procedure-completed", harness.Inconclusive, reason)
	}
}

// expectCauseOf expects a cause with a text or a remedy, and at a place unless that is "". An inconclusive drill must blame a skipped task.
func expectCauseOf(verdict harness.Verdict, text, place string) func(reports.Report) {
	return func(report reports.Report) {
		expectVerdict(report, verdict)
		Expect(report.Cause).To(Or(HaveField("Text", ContainSubstring(text)), HaveField("Remedy", ContainSubstring(text))), "%s", explain(report))
		Expect(report.Cause.Place).To(HavePrefix(place))
		if verdict == harness.Inconclusive {
			expectUntested("Ansible skipped the task")(report)
			Expect(report.Cause.Text).To(HavePrefix("Possible cause: "))
		}
	}
}

func expectTheLimitationOfTheFirstDrill(report reports.Report) {
	expectHeld(report)
	Expect(report.Occurrence).To(Equal(harness.SecondTime))
	expectAssumed(report, "a complete setup by the start script, although it could not reach monitoring.invalid")
	Expect(evidenceOf(GinkgoT(), report).Limitations).To(ConsistOf(HaveField("Terms", ContainElement("etcdserver: user name not found"))))
}

func expectNoSourcedValue(report reports.Report) {
	expectHeld(report)
	for _, name := range []string{"evidence.json", "report.json", "timeline.jsonl", "transcript.txt"} {
		Expect(os.ReadFile(filepath.Join(report.Directory, name))).NotTo(ContainSubstring("marble"), name)
	}
	Expect(os.ReadFile(filepath.Join(report.Directory, "evidence.json"))).To(And(MatchRegexp(`BACKUP_KEY=(\*\*\*|\[withheld-)`), MatchRegexp(`pin=(\*\*\*|\[withheld-)`)))
	Expect(evidenceOf(GinkgoT(), report).Steps).To(ContainElement(HaveField("Input", ContainSubstring("uname -s"))))
}

func expectTasksOfRedHat(report reports.Report) {
	expectUntested("needs another distribution")(report)
	var tasks []any
	for _, line := range []int{6, 7, 8, 9, 10, 11, 12, 13, 14, 18} {
		tasks = append(tasks, HaveField("Reason", ContainSubstring("at red-hat.yml:%d ", line)))
	}
	Expect(evidenceOf(GinkgoT(), report).Limitations).To(ConsistOf(tasks...))
}
