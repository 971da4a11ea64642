package results

import (
	"path"
	"slices"

	"github.com/etcd-firedrill/firedrill/cmd/firedrill/internal/clusterdiff"
	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

// outputStart matches what firedrill writes as JSON, JUnit XML, metrics and HTML.
var outputStart = lazyregexp.New(`\A(?s:` +
	`\{\s*"schema": ?\d+,.*"(firedrill_version|verdict)":` +
	`|<\?xml [^>]*>\s*<testsuites[^>]*>\s*<testsuite name="firedrill` +
	`|# HELP firedrill_` +
	`|\s*<!DOCTYPE html>.*<div class="masthead"><b>firedrill</b>)`)

// Journal is the file that lists the results of the last command in a directory.
const Journal = ".latest-command.json"

// IsOutput reports whether a file is a result of firedrill, by its name and the start of its content. Such a file may lie next to a
// runbook, but is not one of its inputs.
func IsOutput(name string, start []byte) bool {
	name = path.Base(name)
	if slices.Contains([]string{HistoryFile, Journal, clusterdiff.File}, name) || artifactName.MatchString(name) {
		return true
	}
	if len(start) == 0 { // a shell creates the file before the command writes it
		return slices.Contains([]string{".html", ".json", ".xml", ".prom"}, path.Ext(name))
	}
	return outputStart.Match(start)
}
