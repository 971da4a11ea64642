package starter

import (
	"crypto/sha256"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// fakeHosts runs the functions of a runbook against testdata/fakehosts.sh, so no command leaves its directory.
type fakeHosts struct {
	t              *testing.T
	dir, functions string
}

func newFakeHosts(t *testing.T, disaster, settings string) fakeHosts {
	t.Helper()
	dir := t.TempDir()
	settings = env + "ETCD_DATA_DIR=TEMP/HOST\n" + settings
	r := generate(t, cluster(t, files{envFile: strings.ReplaceAll(settings, "TEMP", dir)}), disaster)
	fakes, err := os.ReadFile("testdata/fakehosts.sh")
	if err != nil {
		t.Fatal(err)
	}
	h := fakeHosts{t: t, dir: dir, functions: functionsOf(t, r) + string(fakes)}
	h.prepare(`for h in a b c; do start_etcd $h; echo 40 >$h/member/snap/db; done; stop_etcd b; stop_etcd c`)
	h.writeSnapshot("30")
	return h
}

func (h fakeHosts) writeSnapshot(revision string) {
	h.t.Helper()
	database := revision + "\n"
	sum := sha256.Sum256([]byte(database))
	write(h.t, filepath.Join(h.dir, "snapshot"), database+string(sum[:]))
}

// functionsOf returns a script without its call of main.
func functionsOf(t *testing.T, r Runbook) string {
	t.Helper()
	if _, err := exec.LookPath("flock"); err != nil {
		t.Skip("the commands for the hosts need flock and GNU coreutils")
	}
	functions, found := strings.CutSuffix(strings.TrimSpace(r.Script), `main "$@"`)
	if !found {
		t.Fatalf("%s does not end with the call of main", r.File)
	}
	return functions
}

// run runs commands, and answers yes to each question.
func (h fakeHosts) run(commands string) (output string, status int) {
	h.t.Helper()
	bash := exec.Command("bash", "-c", h.functions+"\n"+commands)
	bash.Dir = h.dir
	bash.Stdin = strings.NewReader("yes\nyes\n")
	out, err := bash.CombinedOutput()
	if exit := new(exec.ExitError); err != nil && !errors.As(err, &exit) {
		h.t.Fatal(err)
	}
	return string(out), bash.ProcessState.ExitCode()
}

func (h fakeHosts) prepare(commands string) {
	h.t.Helper()
	h.expect(commands, 0, "")
}

func (h fakeHosts) expect(commands string, wantStatus int, wantText string) string {
	h.t.Helper()
	output, status := h.run(commands)
	if status != wantStatus || !strings.Contains(output, wantText) {
		h.t.Fatalf("%s exited with %d, want %d and %q:\n%s", commands, status, wantStatus, wantText, output)
	}
	return output
}

// Each of these ends a run early.
const (
	beforeStart = `start_etcd() { exit 130; }; `
	afterStart  = `await_member() { exit 130; }; `
	beforeSwap  = `on() { local host=$1; [[ $host != c || $* != *before-* ]] || exit 130; "${@:2}"; }; `
)

const separateLog = "ETCD_WAL_DIR=TEMP/HOST-log\n"

var newClusterCalls = map[string]string{"data-lost": "main snapshot", "quorum-lost": "main a"}

func TestRerunRefusesDataThatItDidNotRestore(t *testing.T) {
	for _, c := range []struct{ name, disaster, settings, interruption, change string }{
		{"all directories cleared", "data-lost", "", afterStart, `rm -r [abc]/* ./*.runs`},
		{"all directories cleared", "quorum-lost", "", afterStart, `rm -r [abc]/* ./*.runs`},
		{"database deleted", "data-lost", "", beforeStart, `rm b/member/snap/db`},
		{"log deleted", "data-lost", "", beforeStart, `rm b/member/wal/*.wal`},
		{"separate log deleted", "data-lost", separateLog, beforeStart, `rm b-log/*.wal`},
		{"started empty by its supervisor", "data-lost", "", beforeStart, `rm b/member/{snap/db,wal/0.wal}; start_etcd b`},
		{"old data moved back", "quorum-lost", "", beforeStart, `rm -r a/member; mv a/before-*/member a/`},
		{"old data and separate log moved back", "data-lost", separateLog, beforeStart,
			`rm -r a/member a-log/*.wal; mv a/before-*/member a/; mv a/member/wal/*.wal a-log/`},
		{"staged database deleted", "data-lost", "", beforeSwap, `rm c/.staging/new/member/snap/db`},
		{"staged data deleted", "data-lost", "", beforeSwap, `rm -r c/.staging/new`},
	} {
		t.Run(c.disaster+"/"+c.name, func(t *testing.T) {
			h := newFakeHosts(t, c.disaster, c.settings)
			call := newClusterCalls[c.disaster]
			h.expect(c.interruption+call, 130, "")
			h.prepare(c.change)
			output := h.expect(beforeStart+call, 1, "no longer has the restored data")
			if strings.Contains(output, "Type yes") {
				t.Errorf("got a question, want a refusal before it:\n%s", output)
			}
		})
	}
}

func TestRerunNamesTheHostAtFault(t *testing.T) {
	h := newFakeHosts(t, "data-lost", "")
	h.expect(beforeStart+"main snapshot", 130, "")
	for _, command := range []string{"cat", "find"} {
		drop := `on() { [[ $2 != ` + command + ` ]] || die "$1 is unreachable"; "${@:2}"; }; `
		if output := h.expect(drop+"main snapshot", 1, "c is unreachable"); strings.Count(output, "error:") != 1 {
			t.Errorf("got a second error, want only the lost connection:\n%s", output)
		}
	}
	h.expect("rm c/.staging/clock; main snapshot", 1, "c no longer has "+h.dir+"/c/.staging/clock")
}

func TestWrongDataStopsTheCluster(t *testing.T) {
	const pastTheClock = "90000000000000"
	h := newFakeHosts(t, "data-lost", "")
	h.writeSnapshot(pastTheClock)
	h.expect(beforeStart+"main snapshot", 130, "")
	output := h.expect("echo "+pastTheClock+" >b/member/snap/db; main snapshot", 1, "etcd on b has revision "+pastTheClock)
	if !strings.Contains(output, "now stopped on every host") || strings.Contains(output, "may be stopped") {
		t.Errorf("want the script to say only that it stopped etcd:\n%s", output)
	}
	h.expectRunning(0)
	h.expect(beforeStart+"main snapshot", 1, "b no longer has the restored data")

	const unreachable = `stop_etcd() { [[ $1 != a ]] || die "a is unreachable"; rm "$1.runs"; }; `
	h.expect(unreachable+"touch {a,b,c}.runs; marker=m; stop_wrong_cluster b", 1, "may still run on a:")
	h.expectRunning(1)
}

func (h fakeHosts) expectRunning(want int) {
	h.t.Helper()
	if got, err := filepath.Glob(filepath.Join(h.dir, "*.runs")); err != nil || len(got) != want {
		h.t.Errorf("got %q and the error %v, want etcd to run on %d hosts", got, err, want)
	}
}

func TestUnreadRevisionLeavesEtcdRunning(t *testing.T) {
	const (
		noMetrics   = `sleep() { SECONDS=$((SECONDS + 60)); }; curl() { [[ $host != b || $* != */metrics ]] && fake_curl "$@"; }; `
		lateMetrics = `curl() { [[ $* != */metrics || -e asked ]] || { touch asked; return 28; }; fake_curl "$@"; }; `
		// Outside the C locale, this awk reads a number only up to its decimal point.
		commaAwk = `unset LC_ALL; awk() { if [[ ${LC_ALL:-} == C ]]; then command awk "$@"; else cut -d . -f 1 | command awk "$@"; fi; }; `
	)
	h := newFakeHosts(t, "data-lost", "")
	if output := h.expect(noMetrics+"main snapshot", 1, "on b, so nothing is verified"); strings.Contains(output, "may be stopped") {
		t.Errorf("want the script to say only that etcd runs:\n%s", output)
	}
	h.expectRunning(3)
	h.expect(lateMetrics+commaAwk+"main snapshot", 0, "etcd is healthy")
}

func TestRerunFinishesAnIntactRecovery(t *testing.T) {
	for _, c := range []struct{ disaster, settings, interruption string }{
		{"data-lost", "", beforeSwap},
		{"data-lost", separateLog, beforeSwap},
		{"quorum-lost", "", afterStart},
	} {
		h := newFakeHosts(t, c.disaster, c.settings)
		call := newClusterCalls[c.disaster]
		h.expect(c.interruption+call, 130, "")
		if output := h.expect(call, 0, "etcd is healthy"); !strings.Contains(output, "Finish the interrupted") {
			t.Errorf("%+v: the script started over, want it to finish the first run:\n%s", c, output)
		}
		if left, _ := h.run(`find . -name .staging -o -name restored`); strings.Contains(left, "\n./") {
			t.Errorf("%+v: got these files, want none left:\n%s", c, left)
		}
	}
}

func TestRestoreStartsOverAsAdvised(t *testing.T) {
	h := newFakeHosts(t, "data-lost", "")
	h.expect(beforeStart+"main snapshot", 130, "")
	h.prepare(`rm -r [abc]/*`)
	h.expect("main snapshot", 1, "delete "+h.dir+"/a/.staging/from-")
	h.prepare(`rm a/.staging/from-*`)
	h.expect("main snapshot", 0, "etcd is healthy")
}

func TestRebuildStartsOverFromItsLastCopy(t *testing.T) {
	h := newFakeHosts(t, "quorum-lost", "")
	h.expect(beforeStart+"main a", 130, "")
	output := h.expect("rm -r [abc]/*; main a", 1, "To start over:\n1. Copy .staging/snapshot.db")
	if !strings.Contains(output, "Afterwards, delete .staging") {
		t.Errorf("want the advice to name what replace-member.sh leaves behind:\n%s", output)
	}

	restore := newFakeHosts(t, "data-lost", "")
	restore.functions, restore.dir = strings.ReplaceAll(restore.functions, restore.dir, h.dir), h.dir
	restore.expect("cp b/.staging/snapshot.db saved; rm a/.staging/from-a; main saved", 0, "etcd is healthy")
	h.prepare("for h in a b c; do cmp saved $h/before-*/snapshot.db; done")
}

func TestReplacementMustJoinTheOthers(t *testing.T) {
	const others = `
		join_file=$PWD/etcd.env
		echo ETCD_INITIAL_ADVERTISE_PEER_URLS=http://c:2380 >etcd.env
		start_etcd b
		retry() { "${@:2}"; }
		others_have_same_hash() { :; }
		etcdctl_on() {
			[[ $2 == member && $3 == list ]] || return 0
			printf '%s\n' "1, started, a, http://a:2380, , false" "2, started, b, http://b:2380, , false" "3, $state, , http://c:2380, , false"
		}
	`
	newFakeHosts(t, "member-lost", "").expect(others+"state=started; main c", 0, "c has rejoined")
	newFakeHosts(t, "member-lost", "").expect(others+"state=unstarted; main c", 1, "has not joined a b")
}

// etcd does not remove the sum from a snapshot that was copied to member/snap/db.
func TestRebuildReplacesAnOldChecksum(t *testing.T) {
	h := newFakeHosts(t, "quorum-lost", "")
	h.expect("head -c 4096 /dev/zero >a/member/snap/db; snapshot_of a >first; cp first a/member/snap/db; snapshot_of a >second", 0, "")
	h.prepare("cmp first second; [[ $(wc -c <second) == 4128 ]]")
}
