package workstation

import (
	"slices"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/realstep"
)

func TestACommandHasTheValuesOfItsVariables(t *testing.T) {
	const head = "id=5a17 two='a b' empty= flags=-v place=here\n"
	both := map[string]string{
		`true remove "$id" ${id}x`:                 "true remove 5a17 5a17x",
		`true "$two" $two "$empty" $empty "$none"`: "true 'a b' a b ''  ''",
		`true ${none:-else} ${id#5} ${#id} $id/*`:  "true else a17 4 5a17/*",
		`true $flags $place`:                       "true -v here",
		`true "$(echo $id)" "$id"`:                 `true "$(echo 5a17)" 5a17`,
		`f() { true "$2" $1; }; f a 'b c'`:         "true 'b c' a",
		`true '$id' $$ ${none=set}`:                "",
	}
	for interpreter, cases := range map[string]map[string]string{
		"bash": {
			`declare -A ip=([m1]=10.0.0.1 [m2]=10.0.0.2); h=m2; true "${ip[$h]}"`: "true 10.0.0.2",
			`tls=(--cert "a b"); true "${tls[@]}" ${#tls[@]}`:                     "true --cert 'a b' 2",
			`run() { "$@"; }; run true "$two"`:                                    "true 'a b'",
			`IFS=$'\n'; true $two`:                                                "true 'a b'",
			`[[ -n $id ]]`:                                                        "[[ -n 5a17 ]]",
		},
		"sh": {
			`id=other && true $id`:         "",
			"id='a\nb'\ntrue \"$id\" $two": "",
		},
	} {
		for _, cases := range []map[string]string{both, cases} {
			for line, want := range cases {
				if _, tr := runScript(t, interpreter, head+line+"\n"); tr.last.expanded != want {
					t.Errorf("%s in %s: got %q, want %q", line, interpreter, tr.last.expanded, want)
				}
			}
		}
	}
}

// runScript compares each output with that of a plain run.
func TestExpandingRunsNothingAndSetsNothing(t *testing.T) {
	runScript(t, "bash", `RANDOM=7; echo $RANDOM $RANDOM; n=0; a=(x y z); echo "${a[n++]}" $((n++)) $n; declare -n r='a[n++]'; echo $r $n`)
	for _, interpreter := range []string{"bash", "sh"} {
		runScript(t, interpreter, `set -u; x='$(echo ran >&2)'; echo "$x" "$(echo once >&2)" ${y-unset}; echo ${y:=now} $y`)
	}
}

func TestFailedLinesAreThoseThatNeverSucceededAndAreNoSteps(t *testing.T) {
	f := &failedLines{now: func() time.Duration { return 0 }}
	run := func(place, command, expanded string, code int) {
		f.begin(realstep.Step{Kind: realstep.Line, Place: place, Command: command})(&realstep.Result{Code: code, Expanded: expanded})
	}
	run("s.sh:1", "scp a $h:", "scp a m1:", 1)
	run("s.sh:1", "scp a $h:", "scp a m2:", 1)
	run("s.sh:1", "scp a $h:", "scp a m2:", 0)
	run("s.sh:2", "ssh m1 rm a", "", 1)
	run("s.sh:3", "grep -q a b", "", 2)
	want := []harness.FailedLine{
		{Place: "s.sh:1", Command: "scp a $h:", Expanded: "scp a m1:", ExitCode: 1},
		{Place: "s.sh:3", Command: "grep -q a b", ExitCode: 2, Looks: true},
	}
	steps := []harness.StepRecord{{Kind: harness.StepCommand, Place: "s.sh:2", Output: harness.Output{ExitCode: 1}}}
	if got := f.withoutSteps(steps); !slices.Equal(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}
