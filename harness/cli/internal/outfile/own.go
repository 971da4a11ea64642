package outfile

import (
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// ownStart matches what any release writes as JSON, JUnit XML, metrics, CSV, HTML and Markdown.
var ownStart = lazyregexp.New(`\A(?s:` +
	`\{\s*"(search_)?schema": ?\d+,(.*"firedrill_version":|\s*"kind": ?"(status|trend|policy-comparison)",)` +
	`|<\?xml [^>]*>\s*<testsuites[^>]*>\s*<testsuite name="firedrill` +
	`|# HELP firedrill_` +
	`|policy,interval,time_scale,runtime,etcd_version,` +
	`|\s*<!DOCTYPE html>.*<div class="masthead"><b>firedrill</b>` +
	`|## [\d,]+ fire drills?: (\d+ (passed|failed|held|violated|inconclusive|broke|missing)|no drill was run)` +
	`|## (BROKE|MISSING): [^\n]*\n\n[^\n]*, so this result says nothing about the procedure\.` +
	`|## BROKE: no result\n\nThe rehearsal ended` +
	`|## (PASSED|FAILED|HELD|VIOLATED|INCONCLUSIVE|BROKE): .*(\n[OI]n [^\n]*, (seed -?\d|\d+ member)|· etcd [^\n]* · seed \d)` +
	`|## ((PASSED|FAILED|HELD|VIOLATED|INCONCLUSIVE): policy |Policy [^\n]*: [A-Z]+\n).*\n- \*\*runs\*\*: \d)`)

// startSize is how much of a file ownStart needs, in bytes.
const startSize = 1 << 20

// IsOwn reports whether a file that starts like this is an output of firedrill.
func IsOwn(start []byte) bool { return ownStart.Match(start) }

// checkContent returns an error unless a file that starts like this may be replaced.
func checkContent(name string, start []byte) error {
	if len(start) == 0 || IsOwn(start) {
		return nil
	}
	return foreign(name)
}

func foreign(name string) error {
	return hint.Add(fmt.Errorf("%s already exists, and firedrill did not write it", name), "choose another name, or remove the file first")
}

// checkReplaceable returns an error unless the regular file at path may be replaced. name is what the user has typed.
func checkReplaceable(name, path string) error {
	if isStoredResult(path) {
		return hint.Add(fmt.Errorf("%s is part of a stored result", name), "choose another name")
	}
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	defer file.Close()
	start, err := io.ReadAll(io.LimitReader(file, startSize))
	if err != nil {
		return err
	}
	return checkContent(name, start)
}

// isStoredResult recognizes the files of a run directory that look like an output, but cannot be written again.
func isStoredResult(path string) bool {
	dir, name := filepath.Split(path)
	isNextTo := func(other string) bool {
		_, err := os.Stat(dir + other)
		return err == nil
	}
	switch name {
	case "report.json", "evidence.json":
		return isNextTo("timeline.jsonl")
	case "sweep.json":
		return isNextTo("runs.jsonl")
	}
	isRehearsal, _ := filepath.Match("*-rehearsal-*", filepath.Base(dir))
	return isRehearsal && name == "rehearsal.json"
}
