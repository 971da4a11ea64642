package cli

import (
	"crypto/sha256"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/fixtures/testdata/needs"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/planfile"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
	"github.com/etcd-firedrill/firedrill/reports"
)

const (
	strongSalt  = "salt: abcdefghijklmnopqrst\n"
	otherSalt   = "another machine's salt"
	plainScript = "#!/bin/bash\n. ./.env\nssh m1 sudo chown etcd /var/lib/etcd\n"
)

// secretPlaces have the text of each file that may have a password. The plan's text follows smallPlan.
var secretPlaces = map[string]string{
	planfile.Name:             "    arg: [--password=SECRET]\n",
	"runbooks/restore.sh":     plainScript + "ssh m1 etcdctl --user root:SECRET member list\n",
	"runbooks/.env":           "DB_PASSWORD=SECRET\n",
	"cluster/all/etc/app.env": "APP_PASSWORD=SECRET\n",
}

// newSecretApp returns an app with a plan of one drill, and a function that writes a password to one of secretPlaces.
func newSecretApp(t *testing.T, salt, file string) (s *statusApp, setPassword func(string)) {
	s = newStatusApp(t)
	s.must(os.RemoveAll("runbooks"))
	writeInput(t, planfile.Name, salt+smallPlan)
	writeInput(t, "runbooks/restore.sh", plainScript)
	writeInput(t, "backups/newest.db", "whole")
	return s, func(password string) {
		text := strings.ReplaceAll(secretPlaces[file], "SECRET", password)
		if file == planfile.Name {
			text = salt + smallPlan + text
		}
		writeInput(t, file, text)
	}
}

func skipWithoutGit(t *testing.T) {
	t.Helper()
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip("git is not installed")
	}
}

func (p *planApp) git(args ...string) {
	p.t.Helper()
	skipWithoutGit(p.t)
	c := exec.CommandContext(p.t.Context(), "git", append([]string{"-c", "user.name=test", "-c", "user.email=test@example.com"}, args...)...)
	c.Env = []string{"PATH=" + os.Getenv("PATH"), "GIT_CONFIG_NOSYSTEM=1"}
	if out, err := c.CombinedOutput(); err != nil {
		p.t.Fatalf("git %s: %v\n%s", args, err, out)
	}
}

func (s *statusApp) commit() {
	s.t.Helper()
	s.git("init", "-q")
	s.git("add", "--", ".", ":!firedrill-runs")
	s.git("commit", "-q", "--allow-empty", "-m", "Change the inputs")
}

// changeMachine gives the app an empty configuration directory.
func (s *statusApp) changeMachine() { s.saltFile = filepath.Join(s.t.TempDir(), "firedrill", "salt") }

var storedChecksum = lazyregexp.New(`"(hmac-[\w-]+|[0-9a-f]{4}|[0-9a-f]{16}|[0-9a-f]{64})"`)

// publishedBy runs a command without earlier results, and returns the checksums in its results and in the status before
// and after it.
func (s *statusApp) publishedBy(line string) []string {
	s.t.Helper()
	s.must(os.RemoveAll(defaultRunsDir))
	s.stdout.Reset()
	s.execute(s.t.Context(), "status", "--json")
	text := s.stdout.String()
	s.call(line, exitHeld)
	text += s.published()
	return slices.Compact(slices.Sorted(slices.Values(storedChecksum.FindAllString(text, -1))))
}

// published returns the status and the stored results as one text.
func (s *statusApp) published() string {
	s.t.Helper()
	s.execute(s.t.Context(), "status", "--json")
	text := s.stdout.String()
	s.must(filepath.WalkDir(defaultRunsDir, func(path string, entry fs.DirEntry, err error) error {
		if err == nil && !entry.IsDir() {
			text += fileText(s.t, path)
		}
		return err
	}))
	return text
}

// confirming returns the checksums in a command's results that another machine gets only with the right password.
func (s *statusApp) confirming(line string, setPassword func(string)) []string {
	s.t.Helper()
	writeInput(s.t, s.saltFile, string(planfile.NewSalt())) // without a file, both machines would have the salt of this process
	setPassword("Winter24")
	stored := s.publishedBy(line)

	writeInput(s.t, s.saltFile, string(planfile.NewSalt()))
	right := s.publishedBy(line)
	setPassword("Summer25")
	telling := except(right, s.publishedBy(line))
	if len(telling) == 0 {
		s.t.Errorf("%s: got no checksum that depends on the password, want some", line)
	}
	return except(telling, except(telling, stored))
}

func TestOnlyReadersOfAPasswordCanConfirmIt(t *testing.T) {
	needs.Declare(t, needs.CPU)
	for file := range secretPlaces {
		for _, c := range []struct {
			name, salt            string
			isCommitted, isShared bool
		}{
			{name: "no salt"},
			{name: "not committed", salt: strongSalt},
			{name: "committed without a salt", isCommitted: true},
			{name: "committed with a weak salt", salt: "salt: first\n", isCommitted: true},
			{name: "committed with a salt", salt: strongSalt, isCommitted: true, isShared: true},
		} {
			t.Run(filepath.Base(file)+"/"+c.name, func(t *testing.T) {
				s, setPassword := newSecretApp(t, c.salt, file)
				got := s.confirming("test", func(password string) {
					setPassword(password)
					if c.isCommitted {
						s.commit()
					}
				})
				if (len(got) > 0) != c.isShared {
					t.Errorf("got the checksums %v on both machines, want some: %t", got, c.isShared)
				}
			})
		}
	}
}

func TestAPasswordThatTheRepositoryLacksCannotBeConfirmed(t *testing.T) {
	const file = "runbooks/.env"
	for name, prepare := range map[string]func(*statusApp){
		"untracked": func(*statusApp) {},
		"ignored":   func(s *statusApp) { writeInput(s.t, ".git/info/exclude", ".env\n") },
		"modified": func(s *statusApp) {
			writeInput(s.t, file, "DB_PASSWORD=\n")
			s.commit()
		},
		"assumed to be unchanged": func(s *statusApp) {
			writeInput(s.t, file, "DB_PASSWORD=\n")
			s.commit()
			s.git("update-index", "--assume-unchanged", file)
		},
	} {
		t.Run(name, func(t *testing.T) {
			s, setPassword := newSecretApp(t, strongSalt, file)
			s.commit()
			prepare(s)
			if got := s.confirming("test", setPassword); len(got) > 0 {
				t.Errorf("got the checksums %v on both machines, want none", got)
			}
		})
	}
}

func TestNoCommandStoresAChecksumThatConfirmsAPassword(t *testing.T) {
	const own = " --cluster ./cluster --runbook runbooks/restore.sh"
	for _, line := range []string{"run data-lost --rate 40" + own, "policy --sizes 1MiB", "policy --sizes 1MiB --interval 1h --rto 5m --rpo 2h" + own} {
		t.Run(line, func(t *testing.T) {
			s, setPassword := newSecretApp(t, "", "runbooks/restore.sh")
			if strings.Contains(line, "--interval") {
				s.must(os.Remove(planfile.Name))
			}
			if got := s.confirming(line, setPassword); len(got) > 0 {
				t.Errorf("got the checksums %v on both machines, want none", got)
			}
		})
	}

	t.Run("rehearse", func(t *testing.T) {
		s, _ := newSecretApp(t, "", planfile.Name)
		got := s.confirming("rehearse", func(password string) {
			writeInput(t, planfile.Name, smallPlan+"rehearse: {verify: ./verify.sh}\n")
			writeInput(t, "verify.sh", "#!/bin/sh\nDB_PASSWORD="+password+"\n")
			s.must(os.Chmod("verify.sh", 0o700))
		})
		if len(got) > 0 {
			t.Errorf("got the checksums %v on both machines, want none", got)
		}
	})
}

func TestAClusterDiffCannotConfirmAPassword(t *testing.T) {
	s, setPassword := newSecretApp(t, strongSalt, "cluster/all/etc/app.env")
	setPassword("Winter24")
	plan := s.nearbyPlan(planfile.Name)
	stored := s.salting().ClusterChecksum(t.Context(), plan, "./cluster")

	s.changeMachine()
	if got := s.salting().ClusterChecksum(t.Context(), plan, "./cluster"); got == stored {
		t.Errorf("got the checksum %s on both machines, want different ones", got)
	}
}

func TestOnlyAFlagWithAPasswordNeedsThePrivateSalt(t *testing.T) {
	s, _ := newSecretApp(t, strongSalt, planfile.Name)
	writeInput(t, planfile.Name, strongSalt+smallPlan+"    env: [DB_PASSWORD=Winter24, TOKEN]\nrehearse: {decrypt-command: cat}\n")
	s.commit()
	s.call("test --env TOKEN=Summer25", exitHeld)
	if exists(s.saltFile) {
		t.Error("got a private salt for a value that no checksum covers, want none")
	}

	s.same("exit code", s.execute(t.Context(), "rehearse", "--decrypt-command", "openssl enc -d -pass pass:Summer25"), "0")
	if exists(s.saltFile) {
		t.Error("got a private salt for a command that no checksum covers, want none")
	}

	s.call("run data-lost --cluster ./cluster --runbook runbooks/restore.sh --arg=--password=Summer25", exitHeld)
	if !exists(s.saltFile) {
		t.Error("got no private salt for a password in a flag, want one")
	}
}

func TestAPasswordThatIsAnOrdinaryWordIsASecret(t *testing.T) {
	for file := range secretPlaces {
		t.Run(filepath.Base(file), func(t *testing.T) {
			s, setPassword := newSecretApp(t, "", file)
			setPassword("backup")
			s.call("test", exitHeld)
			if !exists(s.saltFile) {
				t.Error("got no private salt, want one")
			}
		})
	}
}

func TestAChangedPasswordIsNoticed(t *testing.T) {
	for file := range secretPlaces {
		t.Run(filepath.Base(file), func(t *testing.T) {
			s, setPassword := newSecretApp(t, strongSalt, file)
			setPassword("Winter24")
			s.call("test", exitHeld)
			s.call("rehearse", exitHeld)
			s.call("status", exitHeld)
			s.commit()
			s.call("status", exitHeld)

			setPassword("Summer25")
			s.call("status", exitInconclusive, "changed since", strings.Replace(file, planfile.Name, "arguments", 1))
			s.call("test --pending", exitHeld)
			s.call("status", exitHeld)
		})
	}
}

func TestAResultOfAnotherMachineNeedsItsSalt(t *testing.T) {
	s, setPassword := newSecretApp(t, strongSalt, "runbooks/.env")
	setPassword("Winter24")
	s.call("test", exitHeld)
	s.call("rehearse", exitHeld)
	first := s.saltFile

	s.changeMachine()
	s.call("status", exitInconclusive, otherSalt, "firedrill help salt")
	if got := s.stdout.String(); strings.Contains(got, ".env") {
		t.Errorf("got %q, want no changed file", got)
	}
	s.call("test --dry-run", exitHeld)
	if exists(s.saltFile) {
		t.Error("got a private salt after status and a dry run, want none")
	}

	writeInput(t, s.saltFile, fileText(t, first))
	s.call("status", exitHeld)
}

func TestAnOlderPassDoesNotHideAFailureOnAnotherMachine(t *testing.T) {
	s, setPassword := newSecretApp(t, strongSalt, "runbooks/.env")
	setPassword("Winter24")
	s.call("test", exitHeld)
	s.call("rehearse", exitHeld)
	own := s.saltFile

	s.changeMachine()
	s.failOnce("test")
	s.saltFile = own
	s.call("status --json", exitViolated, otherSalt)
	s.call("test --pending", exitHeld)
	s.call("status", exitHeld)
}

func TestShardsWithDifferentPrivateSaltsAreMerged(t *testing.T) {
	s, setPassword := newSecretApp(t, "", planfile.Name)
	setPassword("Winter24")
	s.call("test --repeat 2 --shard 1/2", exitHeld)
	s.changeMachine()
	s.call("test --repeat 2 --shard 2/2", exitHeld)
	s.call("report merge firedrill-runs", exitHeld)
}

func TestASweepWithAPasswordIsResumedOnlyWithItsSalt(t *testing.T) {
	s, setPassword := newSecretApp(t, "", "runbooks/restore.sh")
	setPassword("Winter24")
	s.interrupt("policy --sizes 1MiB --out firedrill-runs/1")
	const resume = "policy --resume firedrill-runs/1"
	own := s.saltFile

	s.changeMachine()
	s.call(resume, exitBroke, otherSalt)
	s.saltFile = own
	setPassword("Summer25")
	s.call(resume, exitBroke, "the checksum of the runbook is")
	setPassword("Winter24")
	s.call(resume, exitHeld)

	s.changeMachine()
	s.call("status", exitInconclusive, otherSalt)
}

func TestADrillRunsWithoutAPlaceForThePrivateSalt(t *testing.T) {
	s, setPassword := newSecretApp(t, "", "runbooks/.env")
	setPassword("Winter24")
	s.saltFile = filepath.Join(os.DevNull, "salt")
	s.call("test", exitHeld, "warning: this result will not count")

	files, err := filepath.Glob("firedrill-runs/*/report.json")
	s.must(err)
	report, err := readReport(files[0])
	s.must(err)
	if got := report.Batch.RunbookSHA256; !strings.HasPrefix(got, "hmac-") {
		t.Errorf("got the checksum %q, want a salted one", got)
	}
}

func TestTheExampleNeedsNoPrivateSalt(t *testing.T) {
	p := newPlanApp(t)
	t.Chdir(t.TempDir())
	p.call("init", exitHeld)
	if plan, err := p.readPlan(planfile.Name); err != nil || plan.Salt().IsWeak() {
		t.Fatalf("got the salt %q and %v, want a strong salt", plan.Salt(), err)
	}
	p.call("test", exitHeld)
	p.call("rehearse", exitHeld)
	p.call("policy --sizes 1MiB", exitHeld)
	p.call("policy --cluster ./cluster --runbook runbooks/restore.sh --arg {backup} --input yes --sizes 1MiB --interval 24h", exitHeld)
	writeInput(t, planfile.Name, smallPlan) // the other starters are now files like any other
	p.call("test", exitHeld)
	if exists(p.saltFile) {
		t.Error("got a private salt, want none")
	}
}

func TestAPasswordThatOnlyAVariableRevealsCannotBeConfirmed(t *testing.T) {
	s, _ := newSecretApp(t, strongSalt, "runbooks/.env")
	got := s.confirming("test --env WORD", func(password string) {
		t.Setenv("WORD", password)
		writeInput(t, "runbooks/.env", "GREETING="+password+"\n")
	})
	if len(got) > 0 {
		t.Errorf("got the checksums %v on both machines, want none", got)
	}
}

func TestAnOlderPassDoesNotHideAnInconclusiveRunOfAnotherMachine(t *testing.T) {
	s, setPassword := newSecretApp(t, strongSalt, "runbooks/.env")
	setPassword("Winter24")
	s.call("test", exitHeld)
	s.call("rehearse", exitHeld)
	own := s.saltFile

	s.changeMachine()
	s.change = func(r *reports.Report) {
		unseen := promiseThat("no-alarms", true)
		unseen.Verdict = harness.Inconclusive
		r.Findings = append(r.Findings, unseen)
	}
	s.call("test", exitInconclusive)
	s.saltFile = own
	s.call("status", exitInconclusive)
}

func TestAPasswordThatAnotherInputRevealsCannotBeConfirmed(t *testing.T) {
	const repeats = plainScript + "mytool SECRET\n"
	const sweep = "policy --cluster ./cluster --runbook runbooks/other.sh --sizes 1MiB --interval 24h"
	const run = "run data-lost --cluster ./cluster --runbook runbooks/restore.sh"
	for name, c := range map[string]struct {
		line  string
		files map[string]string
	}{
		"a variable, in the runbook":      {"test --env WORD", map[string]string{"runbooks/restore.sh": repeats}},
		"a variable, in the plan":         {"test --env WORD", map[string]string{planfile.Name: smallPlan + "    arg: [SECRET]\n"}},
		"a variable, in a sweep's":        {sweep + " --env WORD", map[string]string{"runbooks/other.sh": repeats}},
		"a file, in a sweep's runbook":    {sweep, map[string]string{"runbooks/other.sh": repeats, "runbooks/.env": "DB_PASSWORD=SECRET\n"}},
		"an argument, in the runbook":     {run + " --arg=--password=Winter24", map[string]string{"runbooks/restore.sh": repeats}},
		"a file, in the plan's arguments": {"test", map[string]string{planfile.Name: smallPlan + "    arg: [SECRET]\n", "runbooks/.env": "DB_PASSWORD=SECRET\n"}},
	} {
		t.Run(name, func(t *testing.T) {
			s, _ := newSecretApp(t, "", "runbooks/.env")
			writeInput(t, s.saltFile, string(planfile.NewSalt()))
			t.Setenv("WORD", "Winter24")
			for file, text := range c.files {
				writeInput(t, file, strings.ReplaceAll(text, "SECRET", "Winter24"))
			}
			s.call(c.line, exitHeld)
			s.changeMachine()
			published := s.published()

			var plain []string
			if _, isInPlan := c.files[planfile.Name]; isInPlan {
				plain = append(plain, s.nearbyPlan(planfile.Name).Digest())
			}
			for file := range c.files {
				plain = append(plain, fmt.Sprintf("%x", sha256.Sum256([]byte(fileText(t, file)))))
			}
			for _, checksum := range plain {
				if strings.Contains(published, checksum) {
					t.Errorf("got the plain checksum %s, want a salted one", checksum)
				}
			}
		})
	}
}

func TestAStatusWithoutAVariableOfThePlanCannotConfirmItsValue(t *testing.T) {
	const file = "runbooks/restore.sh"
	s, _ := newSecretApp(t, "", file)
	writeInput(t, file, plainScript+"mytool Winter24\n")
	plain := fmt.Sprintf("%x", sha256.Sum256([]byte(fileText(t, file))))
	s.call("status --json", exitInconclusive, plain)

	writeInput(t, planfile.Name, smallPlan+"    env: [WORD]\n")
	t.Setenv("WORD", "")
	s.call("status --json", exitInconclusive, `"runbook_sha256":"hmac-`)
	if strings.Contains(s.stdout.String(), plain) {
		t.Errorf("got the plain checksum %s, want a salted one", plain)
	}
}

func TestACommittedPlanNeedsNoPrivateSaltForAVariableOfCI(t *testing.T) {
	s, _ := newSecretApp(t, strongSalt, planfile.Name)
	writeInput(t, planfile.Name, strongSalt+smallPlan+"    env: [WORD]\n")
	s.commit()
	t.Setenv("WORD", "")
	checksum := s.nearbyPlan(planfile.Name).Salt().Apply(fmt.Sprintf("%x", sha256.Sum256([]byte(plainScript))))
	s.call("status --json", exitInconclusive, checksum+`"`)

	s.call("test --env WORD=Winter24", exitHeld)
	s.call("rehearse", exitHeld)
	s.changeMachine()
	s.call("status --json", exitHeld, checksum+`"`)
}

func TestAVariableThatThePlanOverridesNeedsNoPrivateSalt(t *testing.T) {
	s, _ := newSecretApp(t, "", planfile.Name)
	writeInput(t, planfile.Name, "env: [SITE]\n"+smallPlan+"    env: [SITE=]\n")
	t.Setenv("SITE", "")
	s.call("test", exitHeld)
	if exists(s.saltFile) {
		t.Error("got a private salt, want none")
	}
}

func TestADisasterThatDoesNotRunKeepsItsPasswordPrivate(t *testing.T) {
	const other = "  member-lost:\n    runbook: runbooks/restore.sh\n    env: [WORD]\n    arg: [Winter24]\n"
	for _, line := range []string{"test data-lost", "run data-lost --cluster ./cluster --runbook runbooks/restore.sh"} {
		for _, value := range []string{"Winter24", ""} {
			t.Run(line+" with WORD="+value, func(t *testing.T) {
				s, _ := newSecretApp(t, "", planfile.Name)
				writeInput(t, planfile.Name, smallPlan+other)
				t.Setenv("WORD", value)
				s.call(line, exitHeld)
				if plain := s.nearbyPlan(planfile.Name).Digest(); strings.Contains(s.published(), plain) {
					t.Errorf("got the plain checksum %s, want a salted one", plain)
				}
			})
		}
	}
}

func TestAPrivateSaltComesWithItsReason(t *testing.T) {
	skipWithoutGit(t)
	for salt, reason := range map[string]string{"": "the plan has no `salt`", strongSalt: "not all of them are committed"} {
		t.Run(reason, func(t *testing.T) {
			s, setPassword := newSecretApp(t, salt, "runbooks/.env")
			setPassword("Winter24")
			s.call("test", exitHeld, "only on this machine", reason)
		})
	}
}
