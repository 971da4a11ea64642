package cli

import (
	"context"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/runtimes"
)

// outputFlags has the flags with which each command writes a file.
var outputFlags = map[string]string{
	"test":                        "report junit html markdown",
	"run etcd-snapshot-restore":   "report junit html markdown",
	"chaos --for 1ns":             "report junit html markdown",
	"gameday":                     "report junit html markdown",
	"report merge firedrill-runs": "report junit html markdown",
	"rehearse":                    "report junit html markdown prometheus",
	"rehearse backups/newest.db":  "report junit html markdown prometheus",
	"policy --sizes 1MiB":         "report junit html markdown prometheus csv",
	"status":                      "prometheus",
}

func TestNoCommandReplacesAFileOfTheUser(t *testing.T) {
	s := newReadyApp(t)
	s.runtime = func(context.Context, runtimes.Options) (harness.Runtime, string, error) {
		t.Error("a command has started")
		return noContainers{}, "", nil
	}
	for command, flags := range outputFlags {
		for flag := range strings.FieldsSeq(flags) {
			s.call(command+" --"+flag+" backups/newest.db", exitBroke, "--"+flag+": backups/newest.db", "firedrill did not write it")
			s.same("the backup", fileText(t, "backups/newest.db"), "whole")
		}
	}
	s.call("status", exitInconclusive, "0 of 1 drill", "rehearsal missing")
}

func TestEveryCommandReplacesItsOwnOutput(t *testing.T) {
	s := newReadyApp(t)
	for _, command := range []string{"test", "rehearse", "policy --sizes 1MiB", "status"} {
		line := command
		for flag := range strings.FieldsSeq(outputFlags[command]) {
			line += " --" + flag + " out/" + flag
		}
		for night := range 2 {
			if strings.HasPrefix(command, "policy") {
				line += " --out out/sweep" + string(rune('0'+night))
			}
			s.call(line, exitHeld)
			line, _, _ = strings.Cut(line, " --out ")
		}
	}
}

func TestAnOutputReplacesNoStoredResult(t *testing.T) {
	s := newReadyApp(t)
	s.call("policy --sizes 1MiB", exitHeld)
	stored, err := fs.Glob(os.DirFS("."), "firedrill-runs/2*/*.json")
	s.must(err)
	s.same("stored files", len(stored), "4")
	for _, file := range stored {
		s.call("rehearse --report "+file, exitBroke, filepath.Base(file)+" is part of a stored result")
	}
	s.call("rehearse --report out/r --html ./out/r", exitBroke, "--report and --html name the same file")
}

func TestAMergeKeepsAReportThatItFindsInADirectory(t *testing.T) {
	s := newReadyApp(t)
	if err := os.Mkdir("shards", 0o700); err != nil {
		t.Fatal(err)
	}
	s.call("test --report shards/report.json", exitHeld)
	s.call("report merge shards lost.json --report shards/report.json", exitBroke)
	s.call("report merge shards --report shards/report.json", exitHeld)
}

func TestAFailedMergeLeavesNoOlderReport(t *testing.T) {
	s := newReadyApp(t)
	s.call("test --report shard.json --junit r.xml", exitHeld)
	s.call("report merge lost.json --junit r.xml", exitBroke)
	s.same("the JUnit report", fileText(t, "r.xml"), "")

	s.call("report merge shard.json lost.json --report shard.json", exitBroke)
	s.call("report merge shard.json", exitHeld)
}
