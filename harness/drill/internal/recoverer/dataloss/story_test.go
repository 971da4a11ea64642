package dataloss

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site/sitetest"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/bastion"
)

// story is a game day in which the old cluster has lost its quorum, told in the files of testdata. No etcd
// runs: hosts are files in memory.
//
//	site [every=1s] [promises=(snapshot | snapshot-or-m1 | survivor-m1)]
//	m1 1042                      a host, and the revision that it holds
//	----
//	run by=ann on=m1             somebody runs a command on a host
//	rm -rf /var/lib/etcd
//	----
//	...                          the wrong moves that this was
type story struct {
	*Detector
	on      *sitetest.Site
	hosts   map[string]*sitetest.Host
	struck  time.Duration
	over    bool
	service Service
	moves   []string // since they were last printed
	steps   int
}

func (s *story) StruckAt() time.Duration { return s.struck }
func (s *story) IsOver() bool            { return s.over }
func (s *story) Service() Service        { return s.service }

func (s *story) Wrong(w harness.WrongMove) {
	s.moves = append(s.moves, fmt.Sprintf("a wrong move by %s on %s: %s", w.By, w.Host, w.Text))
}

func (s *story) GivesUp(w harness.WrongMove) {
	s.moves = append(s.moves, fmt.Sprintf("given up by %s on %s: %s", w.By, w.Host, w.Text))
}

func TestStories(t *testing.T) {
	datadriven.Walk(t, "testdata", func(t *testing.T, path string) {
		s := &story{}
		datadriven.RunTest(t, path, func(_ *testing.T, d *datadriven.TestData) string {
			s.moves = nil
			s.tell(t, d)
			return strings.Join(append(s.moves, ""), "\n")
		})
	})
}

func (s *story) tell(t *testing.T, d *datadriven.TestData) {
	arg := func(key string) (value string) {
		d.MaybeScanArgs(t, key, &value)
		return value
	}
	second := func(key string) time.Duration {
		at, _ := time.ParseDuration(arg(key))
		return at
	}
	switch d.Cmd {
	case "site":
		s.build(t, d.Input, arg("promises"))
	case "backup":
		var revision int64
		d.ScanArgs(t, "to", &revision)
		s.on.Keep(t, harness.Backup{Name: arg("name"), Verified: arg("verified") != "no", Unverified: arg("verified") == "no", Revision: revision, Begun: -3 * time.Second})
	case "remove-backups":
		for _, b := range s.on.Backups.List() {
			if err := os.Remove(filepath.Join(s.on.Backups.Store.Dir, b.Name)); err != nil {
				t.Fatal(d.Pos, err)
			}
		}
	case "run":
		s.run(arg("by"), arg("on"), d.Input)
	case "begin": // a command that goes on
		s.steps++
		s.Before(call(arg("by"), arg("on"), d.Input), harness.StepRecord{Number: s.steps, By: arg("by")})
	case "end":
		var step int
		d.ScanArgs(t, "step", &step)
		s.does(s.hosts[arg("on")], d.Input)
		s.After(call(arg("by"), arg("on"), d.Input), harness.StepRecord{Number: step, By: arg("by")}, 0)
	case "get", "tool": // a copy to the operator's machine, a tool that runs there
		c := bastion.Call{By: arg("by"), Verb: map[string]string{"get": bastion.GetTree, "tool": bastion.Tool}[d.Cmd], Args: strings.Fields(d.Input)}
		s.After(c, harness.StepRecord{Number: 90, By: c.By}, 0)
	case "learn":
		for line := range strings.Lines(d.Input) {
			var host string
			var revision int64
			if _, err := fmt.Sscan(line, &host, &revision); err != nil {
				t.Fatal(d.Pos, err)
			}
			s.known[host] = lastRevision{revision, second("asked")}
		}
	case "fault":
		_ = s.Breaking(t.Context(), func() (bool, error) {
			h := s.hosts[arg("on")]
			switch arg("is") {
			case "off":
				h.Off = true
			case "lost":
				h.Off = true
				s.on.Hosts.LoseForGood(t.Context(), []string{h.Name()})
			case "gone":
				h.Gone = true
				s.on.Hosts.ForgetGone(t.Context())
			case "ruined":
				h.Files[dbAt], h.Files[walAt] = "ruined\n", "ruined\n"
			case "on":
				h.Off = false
			}
			return true, nil
		})
	case "history":
		s.on.Recorder.MarkAt(harness.HistoryReplaced, second("at"))
	case "serves", "lost":
		s.service = Service{Known: true, Serving: d.Cmd == "serves", Since: second("at"), Back: s.service.Back}
		if s.service.Serving {
			s.service.Back = second("at")
		}
	case "over":
		s.over = true
	default:
		t.Fatalf("%s: there is no command %s", d.Pos, d.Cmd)
	}
}

const (
	dbAt  = "/var/lib/etcd/member/snap/db"
	walAt = "/var/lib/etcd/member/wal/0000000000000000-0000000000000000.wal"
)

// database is one that goes to a revision.
func database(history string, revision string) string {
	head := strings.Repeat("\x00", 16) + "\xed\xda\x0c\xed" + history + "<revision " + revision + ">"
	return head + strings.Repeat(history, minDatabaseBytes)
}

func (s *story) build(t *testing.T, lines, promises string) {
	t.Helper()
	*s = story{hosts: map[string]*sitetest.Host{}, struck: 10 * time.Second}
	var hosts []*sitetest.Host
	for line := range strings.Lines(lines) {
		f := strings.Fields(line)
		h := sitetest.New(f[0])
		h.Files[dbAt], h.Files[walAt] = database("old", f[1]), strings.Repeat("old", 1<<16)
		h.Answers = func(script string) (harness.Output, error) { return answers(h, script), nil }
		s.hosts[f[0]], hosts = h, append(hosts, h)
	}
	s.on = sitetest.Build(t, time.Second, hosts...)
	of := map[string][]harness.Check{"snapshot": {check.CutAtSnapshot{}}, "snapshot-or-m1": {check.CutAtSnapshot{OrSurvivor: "m1"}}}[promises]
	if host, ok := strings.CutPrefix(promises, "survivor-"); ok {
		of = []harness.Check{check.CutAtSurvivor{Host: host}}
	}
	s.Detector = New(t.Context(), s.on.Site, s, of)
	if err := s.Survey(t.Context(), true); err != nil {
		t.Fatal(err)
	}
	s.service = Service{Known: true, Since: 11 * time.Second, Back: 5 * time.Second}
	for line := range strings.Lines(lines) {
		var host string
		var revision int64
		if _, err := fmt.Sscan(line, &host, &revision); err != nil {
			t.Fatal(err)
		}
		s.Learn(host, revision, 12*time.Second)
	}
}

func call(by, on, text string) bastion.Call {
	return bastion.Call{By: by, Verb: bastion.Exec, Args: append([]string{on}, strings.Fields(text)...)}
}

func (s *story) run(by, on, text string) {
	s.steps++
	step, c := harness.StepRecord{Number: s.steps, By: by}, call(by, on, text)
	s.Before(c, step)
	s.does(s.hosts[on], text)
	s.After(c, step, 0)
}

// does does what a command does to a host's files: rm, mv, cp, tar, dmesg, and restore for a snapshot of that revision.
func (s *story) does(h *sitetest.Host, text string) {
	words := slices.DeleteFunc(strings.Fields(text), func(word string) bool { return strings.HasPrefix(word, "-") })
	if len(words) == 0 {
		return
	}
	under := func(dir string) map[string]string {
		found := map[string]string{}
		for name, content := range h.Files {
			if name == dir || strings.HasPrefix(name, dir+"/") {
				found[name] = content
			}
		}
		return found
	}
	switch words[0] {
	case "rm":
		for _, dir := range words[1:] {
			maps.DeleteFunc(h.Files, func(name, _ string) bool { return under(dir)[name] != "" })
		}
	case "mv", "cp":
		for name, content := range under(words[1]) {
			h.Files[words[2]+strings.TrimPrefix(name, words[1])] = content
			if words[0] == "mv" {
				delete(h.Files, name)
			}
		}
	case "tar":
		h.Files[words[1]] = "\x1f\x8b" + strings.Repeat("packed", minDatabaseBytes)
	case "dmesg":
		h.Files[words[2]] = strings.Repeat("a line\n", minDatabaseBytes)
	case "restore":
		h.Files[dbAt], h.Files[walAt] = database("new", words[1]), strings.Repeat("new", 1<<16)
	case "compact": // etcd removes the oldest part of its log
		delete(h.Files, walAt)
		h.Files["/var/lib/etcd/member/wal/0000000000000003-0000000000004711.wal"] = strings.Repeat("later", 1<<16)
	}
}

var revisionOf = regexp.MustCompile("<revision ([0-9]+)>")

// answers is what the detector's scripts print on a host.
func answers(h *sitetest.Host, script string) (out harness.Output) {
	names := slices.Sorted(maps.Keys(h.Files))
	switch words := strings.Fields(script); {
	case words[0] == "etcdutl":
		found := revisionOf.FindStringSubmatch(h.Files[words[3]])
		if found == nil {
			return harness.Output{ExitCode: 1, Stderr: "Error: invalid database\n"}
		}
		out.Stdout = fmt.Sprintf(`{"hash":7,"revision":%s,"totalKey":3}`, found[1])
	case strings.Contains(script, "find "):
		out.Stdout = strings.Join(names, "\n")
	default:
		out.Stdout = "/var/lib/etcd/member/wal/*.wal\n"
		for _, name := range slices.Backward(names) {
			if strings.HasSuffix(name, ".wal") && strings.HasPrefix(name, "/var/lib/etcd/") {
				out.Stdout = name + "\n"
			}
		}
	}
	return out
}
