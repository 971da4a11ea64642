package workstation

import (
	"fmt"
	"io"
	"strings"
	"testing"

	. "github.com/onsi/gomega"
)

func TestABashCommandHasItsOwnStatus(t *testing.T) {
	const failed, tolerated = "ls /none=2", "ls /none=2, tolerated"
	for script, want := range map[string][]string{
		"if ! ls /none; then :; fi":                       {tolerated, ":=0"},
		"if ls /none; then exit; fi; :":                   {tolerated, ":=0"},
		"! ls /none":                                      {tolerated},
		"! true; :":                                       {"true=0", ":=0"},
		"f() { ls /none; }\n! f\n:":                       {tolerated, ":=0"},
		"! out=$(ls /none)\n:":                            {tolerated, ":=0"},
		"true\n! (ls /none)\n:":                           {"true=0", tolerated, ":=0"},
		"ls /none | cat\n:":                               {tolerated, "cat=0", ":=0"},
		"ls /none | cat":                                  {tolerated, "cat=0"},
		"yes | head -1":                                   {"yes=0", "head -1=0"},
		"ls /none | grep a\n:":                            {failed, "grep a=1", ":=0"},
		"set -euo pipefail\nls /none | cat\n:":            {"set -euo pipefail=0", failed, "cat=0"},
		"f() { ls /none; }\nf | cat\n:":                   {tolerated, "cat=0", ":=0"},
		"ls /none | (cat)\n:":                             {tolerated, ":=0"},
		"IFS=,\ntrue | cat | sort | uniq | ls /none | wc": {"true=0", "cat=0", "sort=0", "uniq=0", tolerated, "wc=0"},

		// PIPESTATUS is not that of these commands.
		"ls /none\ntrue &\nwait": {failed, "true=0", "wait=0"},
		"ls /none || exit 0":     {failed, "exit 0=0"},
		"true\nls ${unset?}":     {"true=0", "ls ${unset?}=1"},
	} {
		steps, _ := runScript(t, "bash", script+"\n")
		for i, step := range steps {
			_, steps[i], _ = strings.Cut(step[strings.LastIndex(step, "s.sh:"):], " ")
		}
		NewWithT(t).Expect(steps).To(ConsistOf(want), "%s", script)
	}
}

func TestParallelJobsKeepTheirOwnFailures(t *testing.T) {
	failed := &failedLines{now: newSightings().now}
	tr := &trace{seen: newSightings(), out: io.Discard, rounds: map[string]int{}, begin: failed.begin}
	for _, e := range [][]string{
		{"0 0", "101", "s.sh:1", "b11", "cp a b"},
		{"0 0", "101", "s.sh:2", "b12", "cp c d"},
		{"0 0", "101", "s.sh:3", "b13", "cp e f"},
		{"0 0", "100", "s.sh:4", "", "wait 12"},
		{"1 1", "101", "s.sh:1", "b11", "echo done"},
		{"2 2", "100", "s.sh:5", "", "echo done"},
	} {
		tr.event(append([]string{"command"}, e...))
	}
	tr.end(0, true)

	var got []string
	for _, l := range failed.lines {
		got = append(got, fmt.Sprint(l.Command, "=", l.ExitCode))
	}
	NewWithT(t).Expect(got).To(ConsistOf("cp a b=1", "cp c d=2", "wait 12=2"))
}

func TestAJobDoesNotGetTheFailureOfTheForeground(t *testing.T) {
	failed := &failedLines{now: newSightings().now}
	tr := &trace{seen: newSightings(), out: io.Discard, rounds: map[string]int{}, begin: failed.begin}
	for _, e := range [][]string{
		{"0 0&11", "100", "s.sh:2", "", "grep done log"},
		{"0 0", "101", "s.sh:1", "b11", "cp a b"},
		{"1 1&11", "100", "s.sh:3", "", "wait 11"},
	} {
		tr.event(append([]string{"command"}, e...))
	}
	tr.end(0, true)

	NewWithT(t).Expect(failed.lines).To(ConsistOf(HaveField("Command", "grep done log")))
}
