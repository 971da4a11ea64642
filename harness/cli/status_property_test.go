package cli

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/planfile"
	"github.com/etcd-firedrill/firedrill/reports"
)

// modelApp applies each random step to a real directory and to the model.
type modelApp struct {
	*statusApp
	model  readinessModel
	random *rand.Rand
	backup modelBackup // of the next run

	nodesEtcd    string // "": that of the drill
	skipsRestore bool   // the next drill recovers without a backup
}

// modelBackups each differ from the first in one respect.
var modelBackups = []modelBackup{
	{"", "3.7", "m1", false, 1}, {"gzip", "3.7", "m1", false, 1}, {"", "3.6", "m1", false, 1}, {"", "3.7", "m1", true, 1},
	{"", "3.7", "m1", false, 12}, {"", "3.7", "m1", false, 100},
}

func TestStatusAndRecordAgreeWithTheModel(t *testing.T) {
	seen := map[string]bool{}
	for seed := range uint64(3) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			s := &modelApp{statusApp: newStatusApp(t), random: rand.New(rand.NewPCG(seed, 0)), backup: modelBackups[0]}
			s.model = readinessModel{maxAge: 35, rto: 20, versions: map[string]int{}, runs: map[string][]*modelRun{}}
			s.clock = func() time.Time { return s.now.Add(time.Second) }
			s.must(os.RemoveAll("runbooks"))
			s.writeFiles()
			s.runRow("rehearsal", false)
			for range 25 {
				s.step()
				for _, text := range s.compare() {
					seen[text] = true
				}
			}

			s.model.rto = 40
			s.writeFiles()
			for _, s.backup = range modelBackups[2*seed : 2*seed+2] { // production changes, and the drills follow
				s.runRow("rehearsal", false)
				s.compare()
				s.runRow("data-lost", false)
				s.runRow("quota-exceeded", false)
				s.compare()
			}

			s.backup = modelBackups[0]
			s.runRow("rehearsal", false)
			[]func(){ // only the drill changes
				func() { s.backup.peerURL = "staging" }, func() { s.nodesEtcd = "3.5" }, func() { s.skipsRestore = true },
			}[seed]()
			s.runRow("data-lost", false)
			s.same("the answer", s.compare()[0], "NOT PROVEN")
		})
	}
	if len(seen) < 9 && !t.Failed() {
		t.Errorf("the steps reached only %v, want all six states and three answers", seen)
	}
}

var modelInputs = []string{"rate", "runbooks/data-lost.sh", "runbooks/quota-exceeded.sh", "runbooks/site.conf", "cluster/cluster.yaml"}

func (s *modelApp) writeFiles() {
	m := &s.model
	for _, file := range modelInputs[1:] {
		writeInput(s.t, file, fmt.Sprintf("#!/bin/sh\n# chown, version %d\n", m.versions[file]))
	}
	writeInput(s.t, "cluster/cluster.yaml", fmt.Sprintf("ssh-port: %d\n", 22+m.versions["cluster/cluster.yaml"]))
	writeInput(s.t, "runbooks/contacts.md", fmt.Sprintf("On call at %s\n", s.now))
	writeInput(s.t, planfile.Name, fmt.Sprintf(`{cluster: ./cluster, backups: backups, rto: %ds, rate: %d, max-result-age: %dd,
  disasters: {data-lost: {runbook: runbooks/data-lost.sh}, quota-exceeded: {runbook: runbooks/quota-exceeded.sh}}}`, m.rto, 40+m.versions["rate"], m.maxAge))
}

func (s *modelApp) step() {
	m := &s.model
	row := modelRows[s.random.IntN(len(modelRows))]
	switch s.random.IntN(12) {
	case 0, 1:
		m.versions[modelInputs[s.random.IntN(len(modelInputs))]] ^= 1
	case 2:
		clear(m.versions)
		m.rto = 20 + 20*s.random.IntN(2)
		m.maxAge = 15 + 20*s.random.IntN(2)
	case 3:
		m.day += 20
		s.now = s.now.Add(20 * 24 * time.Hour)
	case 4:
		if runs := m.runs[row]; len(runs) > 0 {
			run := runs[s.random.IntN(len(runs))]
			run.isDeleted = true
			s.must(os.RemoveAll(run.dir))
			s.t.Log("deleted", run.dir)
		}
	case 5:
		s.interrupt("test")
		s.interrupt("rehearse")
		for _, run := range slices.Concat(m.runs["data-lost"], m.runs["quota-exceeded"], m.runs["rehearsal"]) {
			run.isRetried = true
		}
	case 6:
		s.runRow(row, true)
	case 7:
		s.runRow(row, false)
	default:
		for _, row := range modelRows {
			if m.state(row) != "passed" {
				s.runRow(row, false)
			}
		}
	}
	s.t.Logf("day %d, max-result-age %d, rto %d, versions %v", m.day, m.maxAge, m.rto, m.versions)
	s.writeFiles()
}

// runRow runs a row with the plan, or with a command that does not read it.
func (s *modelApp) runRow(row string, isBroken bool) {
	m := &s.model
	run := &modelRun{inputs: m.inputs(row), day: m.day, seconds: []int{10, 10, 10, 30}[s.random.IntN(4)], isBroken: isBroken, backup: s.backup}
	run.nodesEtcd = cmp.Or(s.nodesEtcd, s.backup.etcd)
	if s.skipsRestore {
		run.backup = modelBackup{}
	}
	s.change = func(r *reports.Report) {
		r.EtcdVersion = s.backup.etcd + ".1"
		if run.nodesEtcd != s.backup.etcd {
			r.VersionMismatch = &reports.VersionMismatch{Drill: r.EtcdVersion, Nodes: run.nodesEtcd + ".1"}
		}
		r.Backups = []reports.Backup{{Bytes: run.backup.mebibytes << 20}}
		if s.skipsRestore {
			r.Restored = nil
		} else if r.Restored != nil {
			r.Restored = &reports.RestoredBackup{Packed: []string{run.backup.packing}, Auth: run.backup.hasAuth, PeerURLs: []string{run.backup.peerURL}}
		}
		r.Phases.Outage = int64(run.seconds) * 1000
		if isBroken {
			r.Verdict = harness.Violated
		}
	}
	s.changeRehearsal = func(r *reports.Rehearsal) {
		r.Started = s.now
		r.Source.Packed = run.backup.packing
		r.Source.Bytes = run.backup.mebibytes << 20
		r.Snapshot = &reports.RehearsedFile{Auth: run.backup.hasAuth, ClusterVersion: run.backup.etcd + ".0"}
		r.Snapshot.TakenOf = []string{"m1"}
		r.Snapshot.PeerURLs = []string{run.backup.peerURL}
		r.Phases.Recovered = int64(run.seconds) * 1000
	}
	writeInput(s.t, "backups/newest.db", map[bool]string{false: "whole", true: "truncated"}[isBroken])

	lines := []string{"test --only " + row, fmt.Sprintf("run %s --cluster ./cluster --runbook runbooks/%[1]s.sh --rate %d", row, 40+m.versions["rate"])}
	if row == "rehearsal" {
		lines = []string{"rehearse", "rehearse ./backups"}
	}
	line := lines[s.random.IntN(len(lines))]
	code := exitHeld
	if isBroken || (line == lines[0] && run.seconds > m.rto) {
		code = exitViolated
	}
	s.call(line, code)

	dirs, err := filepath.Glob(fmt.Sprintf("%s/*-%x", defaultRunsDir, s.now.Unix()))
	if err != nil || len(dirs) != 1 {
		s.t.Fatalf("%s: got the directories %v and the error %v, want one", line, dirs, err)
	}
	run.dir = dirs[0]
	m.runs[row] = append(m.runs[row], run)
	s.t.Logf("%s: %+v", line, *run)
}

// compare checks the status and the record, and returns the answer and the states.
func (s *modelApp) compare() []string {
	answer, code := s.model.answer()
	seen := []string{answer}
	var inJSON []string
	inRecord := []string{answer + ":"}
	for _, row := range modelRows {
		state := s.model.state(row)
		seen = append(seen, state)
		inJSON = append(inJSON, fmt.Sprintf(`"name":%q,"state":%q`, row, state))
		inRecord = append(inRecord, row+" "+state)
	}

	s.call("status --json", code, inJSON...)
	if code == exitHeld {
		s.same("a ready status has missing runs", strings.Contains(s.stdout.String(), "missing_runs"), "false")
	}
	s.expectRecord(inRecord...)
	page := strings.Join(strings.Fields(htmlTag.ReplaceAllString(s.stdout.String(), " ")), " ")
	s.same("nothing is open in the record", strings.Contains(page, "Open 0"), fmt.Sprint(code == exitHeld))
	if s.t.Failed() {
		s.t.FailNow()
	}
	return seen
}
