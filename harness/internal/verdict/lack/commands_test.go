package lack

import (
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
)

func TestOnlyAWholeNameCounts(t *testing.T) {
	for text, want := range map[string]bool{
		"sudo aws s3": true, "${CLI:-aws}": true,
		"aws_region": false, "laws": false, "aws2": false, "my-aws": false, "cp a .": false,
	} {
		if got := IsNamedIn(missing(harness.LacksProgram, "aws"), text); got != want {
			t.Errorf("%s: got %t, want %t", text, got, want)
		}
	}
}

func TestALackBelongsToACommandUnlessAnotherOnItsLineNamesIt(t *testing.T) {
	byVariable := harness.TracedCommand{Place: "r.sh:1", Text: "$CLI s3 ls"}
	for name, c := range map[string]struct {
		command, other harness.TracedCommand
		want           bool
	}{
		"another command names it": {byVariable, harness.TracedCommand{Place: "r.sh:1", Text: "aws s3 ls"}, false},
		"a message names it":       {byVariable, harness.TracedCommand{Place: "r.sh:1", Text: "echo aws"}, true},
		"another line names it":    {byVariable, harness.TracedCommand{Place: "r.sh:2", Text: "aws s3 ls"}, true},
		"a call of a function":     {harness.TracedCommand{Place: "r.sh:1", Text: "aws", Function: true}, byVariable, false},
	} {
		if got := Missed(script{c.other, c.command}, c.command, missing(harness.LacksProgram, "aws")); got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

func TestALackExplainsAScriptUnlessALaterErrorFollows(t *testing.T) {
	aws := missing(harness.LacksProgram, "aws")
	image := missing(harness.LacksImage, "tool")
	const mistake = "mv: cannot move a to b\n"
	const die = `die() { echo "Error: $*" >&2; exit 1; }; `
	const noRegistry = `Error response from daemon: Get "https://images.example/v2/": dial tcp`
	for name, c := range map[string]struct {
		seen            harness.Sighting
		command, output string
		want            bool
	}{
		"another command may fail":      {aws, "mkdir a || true; aws s3 ls", "", true},
		"a message may fail":            {aws, "echo aws || true; aws s3 ls", "", true},
		"a later error":                 {aws, "aws s3 ls; mv a b", mistake, false},
		"an error with the same label":  {aws, `aws s3 ls || echo "Error: $?"; etcdutl snapshot restore --bad`, "Error: 127\nError: unknown flag", false},
		"a message by a function":       {aws, die + "aws s3 ls || die no backup", "Error: no backup", true},
		"a function that did not run":   {aws, die + "cd / || die no root; aws s3 ls; etcdutl --bad", "Error: unknown flag", false},
		"a guard that did not run":      {aws, `cd $d || { echo "Error: $d"; exit 1; }; aws s3 ls; etcdutl --bad`, "Error: unknown flag", false},
		"the last error names it":       {aws, "./fetch", mistake + "fetch: aws failed", true},
		"an error of the pipe's reader": {aws, "./fetch", "gzip: unexpected end of file", true},
		"an error of apt":               {missing(harness.LacksNetwork, Repository), "./fetch", mistake + "E: Unable to locate package awscli", true},
		"a failed pull":                 {image, "./fetch", mistake + noRegistry, true},
		"a pull is not about a program": {aws, "./fetch", mistake + noRegistry, false},
		"a later error than the pull":   {image, "./fetch", mistake, false},
	} {
		if got := Explains(c.seen, c.command, c.output); got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

func TestAMaskedProgramDoesNotExplainTheFailureOfALogin(t *testing.T) {
	const mistake = "Error: unknown command"
	for _, c := range []struct {
		command, output string
		want            bool
	}{
		{"etcdctl --user root:*** snapshot", mistake, false},
		{"etcdctl --user=root --password '***' snapshot", mistake, false},
		{"*** hello || true; test -f a.db", "bash: line 1: ***: command not found", false},
		{"*** --user root:*** get", mistake, true},
		{"./fetch", "Error: *** is required", true},
	} {
		if got := Explains(missing(harness.LacksProgram, "***"), c.command, c.output); got != c.want {
			t.Errorf("%s: got %t, want %t", c.command, got, c.want)
		}
	}
}

func TestAMaskedProgramIsDescribedWithAHint(t *testing.T) {
	for kind, want := range map[harness.LackKind]bool{harness.LacksProgram: true, harness.LacksFile: false} {
		if got := Describe(harness.Lack{Kind: kind, Name: maskedName}); strings.Contains(got, "single quotes") != want {
			t.Errorf("%s: got %q, want a hint: %t", kind, got, want)
		}
	}
}

func TestAScriptsOwnMessageDoesNotDecideWhyItFailed(t *testing.T) {
	for script, want := range map[string]bool{
		"ssh m1 'sendmail a; test -d b || FAIL'":             false,
		"ssh m1 'if true; then echo a | sendmail; fi; FAIL'": false,
		"ssh m1 'cd /; sendmail a || FAIL; ls'":              true,
		"ssh m1 'sendmail a; [ $? = 0 ] || FAIL'":            true,
		"ssh m1 'id=$(sendmail a); [ $id ] || FAIL'":         true,
		"ssh m1 'set -e; sendmail a; FAIL'":                  true,
		"sudo bash -ec 'sendmail a; FAIL'":                   true,
		"ssh m1 'if true; then sendmail a; else FAIL; fi'":   true,
	} {
		for _, message := range []string{"Error: wrong host", "ERROR: wrong host", "Error: $HOSTNAME", "ERROR: $HOSTNAME", "restore: see sendmail", ""} {
			command := strings.Replace(script, "FAIL", `{ echo "`+message+`" >&2; exit 1; }`, 1)
			output := "bash: line 1: sendmail: command not found\n" + message
			if got := failedFor(missing(harness.LacksProgram, "sendmail"), command, output); got != want {
				t.Errorf("%s: got %t, want %t", command, got, want)
			}
		}
	}
}
