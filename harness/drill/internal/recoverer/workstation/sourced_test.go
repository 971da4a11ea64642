package workstation

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/password"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/realstep"
)

func TestTheValuesOfASourcedFileAreNotTraced(t *testing.T) {
	const settings = `PLAIN=marble
export EXPORTED="marble $PLAIN"
declare -x DECLARED='marble
marble'
: "${DEFAULT:=marble}"
COPY=$PLAIN
declare -A SITES
SITES[prod]=marble
LIST[0]=marble
[[ -n $PLAIN ]] || PLAIN=marble
[ -n "$COPY" ] || COPY=marble
test "$EXPORTED" != none
LINES='marble
+ marble
marble'
DIR=/srv/backups
echo loaded
`
	for _, source := range []string{
		". ./settings", "set -a; source settings", ". <(cat settings)", "f() { . ./settings; }; f",
		"set -x; . ./settings", "PS4='+ ${BASH_SOURCE}:${LINENO}: '; set -x; . ./settings", "PS4='$LINENO: '; set -x; . ./settings",
	} {
		var printed strings.Builder
		tr := &trace{out: &printed, seen: newSightings(), sourced: new(sync.Map)}
		tr.secrets.passwords = &password.Masker{}
		script := source + "\nset +x\nown=visible\nls -d $DIR/none 2>/dev/null || true\n"
		_, _ = io.WriteString(tr, inBash(t, "exec 250</dev/null 251>&1 2>&1; BASH_ENV=./trace.bash bash s.sh", map[string]string{
			"trace.bash": embedded("trace.bash"), "notfound.bash": embedded("notfound.bash"), "s.sh": script, "settings": settings,
		}))

		got := "\n" + tr.secrets.passwords.Output(printed.String())
		for _, c := range tr.recent {
			got += fmt.Sprintln(c.event.text, c.event.expanded)
		}
		if strings.Contains(got, "marble") || !strings.Contains(got, "PLAIN=***") || !strings.Contains(got, "\nloaded\n") {
			t.Errorf("%s: got\n%s\nwant the names without their values, and the output", source, got)
		}
		if !strings.Contains(got, "own=visible") || !strings.Contains(got, "ls -d /srv/backups/none") {
			t.Errorf("%s: got\n%s\nwant the script's own assignment, and the path that it uses", source, got)
		}
		if _, isSourced := tr.sourced.Load("s.sh"); isSourced {
			t.Errorf("%s: the script itself counts as sourced", source)
		}
	}
}

// tracedCommands runs a script that may source the file settings. It returns its steps and its last commands, with their expansions
// and the masked output.
func tracedCommands(t *testing.T, script, settings string) string {
	t.Helper()
	var all strings.Builder
	tr := &trace{out: io.Discard, seen: newSightings(), rounds: map[string]int{}}
	tr.begin = func(step realstep.Step) func(*realstep.Result) {
		fmt.Fprintln(&all, step.Command)
		return func(result *realstep.Result) { fmt.Fprintln(&all, result.Expanded) }
	}
	tr.secrets.passwords = &password.Masker{}
	tr.secrets.passwords.LearnScript(script, nil)
	_, _ = io.WriteString(tr, inBash(t, "exec 250</dev/null 251>&1 2>&1; BASH_ENV=./trace.bash bash s.sh", map[string]string{
		"trace.bash": embedded("trace.bash"), "notfound.bash": embedded("notfound.bash"), "s.sh": script, "settings": settings,
	}))

	for _, c := range tr.recent.script() {
		fmt.Fprintln(&all, c.Text, tr.recent.expansionOf(c), tr.secrets.passwords.Output(c.Output))
	}
	return all.String()
}

// inFunction begins a script. It sources a file that has only the function load, with the text of the file settings.
const inFunction = "{ echo 'load() {'; cat settings; echo '}'; } >library; . ./library; "

func TestTheCommandsInASourcedValueAreTracedWithoutIt(t *testing.T) {
	long := strings.Repeat("0", maxTraced)
	for _, settings := range []string{
		"A=$(echo marble | cat)\nA=$(echo marble | cat)",
		"A=$(cat <<<marble)",
		"A=$(cat <<-EOF | cat\n\tmarble\n\tmarble\n\tEOF\n)",
		"A=$(\n  true\n  printf '%s\\n' \"$(echo -n marble)\"\n)",
		"A=$(cat <<'EOF'\n{\n  \"key\": \"marble\"\n}\nEOF\n)",
		"A=$(echo '---\nkey: marble' | cat)",
		"A=$(cat <<EOF\n# user=$UID\nkey = marble\nEOF\n)",
		"A=`echo \"marble\\$x\"`",
		"A=`echo $'marble\\tx'`",
		"A=`echo $'marble\\x41'`",
		"A=`echo $'it\\'s \\x6darble\\cA'`",
		"read -r A <<<marble",
		"IFS= builtin read -r A < <(echo marble)",
		"mapfile A <<EOF\n" + long + "\nmarble\nEOF",
		"printf -v A marble",
		`eval "export A=marble"; eval "B$UID='marble'"`,
		`eval "$(echo A=marble)"`,
		". /dev/stdin <<<A=marble",
		"f() { local A=marble B=$(echo marble); }; f",
		`A=marble; : "${A:=marble}"; true`,
		`builtin export A=marble; \declare -x "B=marble"`,
		"A=$(echo 'marble" + long + "')",
		"A=$(echo marble \"" + long + "\")",
		"A=$(\n  echo '" + long + "'\n  echo marble\n)",
		"A=$(\n  b=$(true)\n  echo marble | cat\n  echo '" + long + long + "'\n)",
		"export A=" + long + " B=$(echo marble)",
		"declare -A A=([10.0.0.1]=$(echo marble | cat))",
		"declare -A A=([only bash]=$(echo marble | cat))",
		"A=$(cat <<EOF\n# caf\xe9\nmarble\nEOF\n)",
		"A=$(echo '" + strings.Repeat(long, 70) + "marble')",
		"declare -- A=$(echo marble)",
		"A=$(cat <<<marble >key)",
		"A+=$(echo marble)\nB[0]=$(echo marble-element)",
		"declare -A H; A=$(echo \"${H[10.0.0.1]}:marble\" | cat)",
		"export A='" + long + "' B=$(echo marble)",
		"A=$(\n  true\n  cat <<EOF\nkey=marble\necho \"ready\" " + long + "\nEOF\n)",
	} {
		for _, script := range []string{
			". ./settings",
			"set -x; . ./settings",
			`eval "$(cat settings)"`,
			"for _ in 1 2 3; do (. ./settings) & done; { . ./settings; } 2>&1 | cat; wait",
			inFunction + "load",
			inFunction + "set -x; load",
			inFunction + "export -f load; echo load >child; bash child",
		} {
			if got := tracedCommands(t, script, settings+"\n"); strings.Contains(got, "marble") || !strings.Contains(got, "***") {
				t.Errorf("%s, %.60q: got\n%s\nwant a mask for the value", script, settings, got)
			}
		}
	}
}

func TestAShortValueOutsideOfASCIIIsNotTakenForASeparator(t *testing.T) {
	if got := tracedCommands(t, ". ./settings", "A=$(echo 'äöü' | cat)\n"); strings.Contains(got, "äöü") {
		t.Errorf("got\n%s\nwant no value", got)
	}
}

func TestALongValueBeforeAProgramIsNotTraced(t *testing.T) {
	got := tracedCommands(t, ". ./settings", "A='marble"+strings.Repeat("0", maxTraced)+"' ls >/dev/null\n")
	if strings.Contains(got, "marble") || !strings.Contains(got, "A=***") {
		t.Errorf("got\n%s\nwant the name without its value", got)
	}
}

func TestOtherCommandsKeepTheirInputAfterASourcedValue(t *testing.T) {
	settings := `LOGIN=$(printf '%s\n' "$UID:$UID" "http://$UID" | cat)
SNAPSHOT=/srv/etcd/daily-$(date +%F).db
HOSTS=$(echo db-1 db-2)
READ=$(cat /srv/none 2>/dev/null || echo no key >&2)
LONG=$(echo 'etcd` + strings.Repeat("0", maxTraced) + `')
(sh <<EOF || true
ls /srv/none
# tries=1
EOF
)
(echo etcd >unit; printf '%s\n' "$SNAPSHOT" >unit; echo "chown $UID:$UID" "http://$UID" >unit)
`
	for _, source := range []string{". ./settings", `eval "$(cat settings)"`, inFunction + "load"} {
		got := tracedCommands(t, source+"\n(echo own >unit)\nls $HOSTS 2>/dev/null || true\n", settings)
		for _, want := range []string{
			"cat /srv/none", "echo no key", "\nls /srv/none", "echo etcd", `'%s\n' /srv/etcd/daily-`, "chown $UID:$UID", "ls db-1 db-2",
			"echo own",
		} {
			if !strings.Contains(got, want) {
				t.Errorf("%s: got\n%s\nwant %q", source, got, want)
			}
		}
	}
}

func TestACheckThatAVariableIsSetDoesNotStoreItsValue(t *testing.T) {
	const checks = `: "${A:?}"; [ -n "$A" ]; [ ! -z "$A" ]; [ "$A" ]; [[ -z $A || -z $A ]]; ` +
		`[ "$A" = "" ]; [ "x$A" != x ]; [ -z "${A// }" ]; : ${A:?set A to <key>}; true "${A:?}"; test "$A" >/dev/null; ` +
		`if test -z "$A"; then exit 1; fi; true`
	for script, settings := range map[string]string{
		". ./settings; " + checks: "A=marble\n",
		`eval "$(cat settings)"`:  "A=marble; " + checks,
		inFunction + "load":       "A=marble; " + checks + "\n",
	} {
		if got := tracedCommands(t, script, settings); strings.Contains(got, "marble") || !strings.Contains(got, `[ -n "$A" ]`) {
			t.Errorf("%s: got\n%s\nwant the checks without the value", script, got)
		}
	}
}

func TestASourcedFunctionKeepsItsCommands(t *testing.T) {
	long := "# " + strings.Repeat("0", maxTraced)
	body := `count=2
[ "$count" -eq 3 ]
out=$(sh -s <<EOF
ls -d /
EOF
)
sh <<EOF
dir=/
ls -ld /
` + long + `
EOF
LC_ALL=C ls -id /
file=state
: >"$file"
[ -n "$file" -a -f "$file" ]
state=$(echo existing)
(echo existing >"$file")
[ "$state" = "$file" ]
`
	got := tracedCommands(t, inFunction+"load; (echo existing >own)", body)
	for _, want := range []string{
		"[ 2 -eq 3 ]", "\nls -d /", "\nls -ld /", "LC_ALL=C ls -id /", ": > state", "[ -n state -a -f state ]", "echo existing > own",
		`echo existing > "$file"`, "[ existing = state ]",
	} {
		if !strings.Contains(got, want) {
			t.Errorf("got\n%s\nwant %q", got, want)
		}
	}
}

func TestOutputAfterAnAssignmentInAFunctionIsKept(t *testing.T) {
	const table = "+----+\n| m1 |\n"
	if got := tracedCommands(t, inFunction+"load | tail", "printf '"+table+"' | tr m n\nfailed=1\n"); !strings.Contains(got, "| n1 |") {
		t.Errorf("got\n%s\nwant the table", got)
	}
}

func TestAFunctionOfAMarkdownRunbookKeepsItsValues(t *testing.T) {
	tr := &trace{out: io.Discard, seen: newSightings()}
	tracer := strings.NewReplacer(ownDir+"/page", "page", ownDir+"/blocks", "blocks").Replace(embedded("trace.bash"))
	_, _ = io.WriteString(tr, inBash(t, "mkdir blocks; mv 1 blocks; exec 250</dev/null 251>&1; BASH_ENV=./trace.bash bash page", map[string]string{
		"trace.bash": tracer, "notfound.bash": embedded("notfound.bash"), "page": ". blocks/1", "1": "f() { own=visible; }; f",
	}))

	if got := tr.last.text; got != "own=visible" {
		t.Errorf("got %q, want the assignment with its value", got)
	}
}

func TestAScriptKeepsItsOwnValuesBesideAnEvaluatedText(t *testing.T) {
	const own = "read -r a b <<< 'one two'"
	got := tracedCommands(t, `eval "$(cat settings)"`+"\nf() { local HOST=etcd-1; }; f\n"+own, "A=marble\n")
	if !strings.Contains(got, own) || !strings.Contains(got, "local HOST=etcd-1") {
		t.Errorf("got\n%s\nwant the script's own values", got)
	}
}

func TestAFileWithOnlyFunctionsCountsAsSourced(t *testing.T) {
	tr := &trace{out: io.Discard, seen: newSightings(), sourced: new(sync.Map)}
	tr.secrets.passwords = &password.Masker{}
	_, _ = io.WriteString(tr, inBash(t, "exec 250</dev/null 251>&1 2>&1; BASH_ENV=./trace.bash bash s.sh", map[string]string{
		"trace.bash": embedded("trace.bash"), "notfound.bash": embedded("notfound.bash"),
		"s.sh": ". ./library; own() { true; }; own; used; bash called", "called": "f() { true; }; f",
		"library": "unused() { A=marble; }\nused() { true; }\n",
	}))

	for file, want := range map[string]bool{"library": true, "s.sh": false, "called": false} {
		if _, got := tr.sourced.Load(file); got != want {
			t.Errorf("%s is sourced: got %t, want %t", file, got, want)
		}
	}
}

func TestTheValuesOfAnEvaluatedTextAreNotTraced(t *testing.T) {
	const script = "eval \"$(cat decrypted)\"\nown=visible\n"
	var printed strings.Builder
	tr := &trace{out: &printed, seen: newSightings()}
	tr.secrets.passwords = &password.Masker{}
	tr.secrets.passwords.LearnScript(script, nil)
	_, _ = io.WriteString(tr, inBash(t, "exec 250</dev/null 251>&1 2>&1; BASH_ENV=./trace.bash bash s.sh", map[string]string{
		"trace.bash": embedded("trace.bash"), "notfound.bash": embedded("notfound.bash"), "s.sh": script,
		"decrypted": "A=marble\nB=marble marbled marbles\nC=xy$marbling\n",
	}))

	got := tr.secrets.passwords.Output(printed.String())
	for _, c := range tr.recent {
		got += tr.secrets.passwords.Known(fmt.Sprintln(c.event.text, c.event.expanded))
	}
	if strings.Contains(got, "marbl") || !strings.Contains(got, "A=***") || !strings.Contains(got, "own=visible") {
		t.Errorf("got\n%s\nwant the names without their values, and the script's own assignment", got)
	}
}

// runnerWithSettings returns the runner of r.sh, which has sourced the file settings.
func runnerWithSettings(t *testing.T, settings string) *runner {
	t.Helper()
	dir := t.TempDir()
	for name, text := range map[string]string{"r.sh": ". ./settings\n", "settings": settings} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	rb, err := runbook.Load(filepath.Join(dir, "r.sh"), &layout.Cluster{}, runbook.Options{})
	if err != nil {
		t.Fatal(err)
	}

	r := &runner{runbook: rb}
	r.sourced.Store("settings", true)
	return r
}

func TestALineOfASourcedFileIsQuotedWithoutTheValueThatItContinues(t *testing.T) {
	r := runnerWithSettings(t, "KEY=$(\n  echo marble | decode\n)\n")
	if got, want := r.linesAt("settings:2, called from r.sh:1"), "  echo *** | decode\n. ./settings"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestASourcedFileThatDoesNotParseIsMarkedAsCut(t *testing.T) {
	r := runnerWithSettings(t, "f() { local A=marble; }\nM[only bash]=1\nls\n")
	want := harness.RunbookSource{Name: "settings", Text: "f() { local A=***", Cut: true}
	if got, err := r.storedSource("settings"); got != want || err != nil {
		t.Errorf("got %+v, %v, want %+v", got, err, want)
	}
}

func TestAScriptGoesOnIfItsTraceHasNoReader(t *testing.T) {
	script := "set -eE; trap 'exit 9' ERR\n: " + strings.Repeat("0", 2*maxTraced) + "\n[ -f none ] || echo end\n"
	got := inBash(t, "exec 250</dev/null 251>&1 2>&1; FIREDRILL_TRACER=none BASH_ENV=./trace.bash bash s.sh", map[string]string{
		"trace.bash": embedded("trace.bash"), "notfound.bash": embedded("notfound.bash"), "s.sh": script,
	})
	if got != "end\n" {
		t.Errorf("got %q, want only the script's output", got)
	}
}

// progress masks each write like the progress of a drill.
type progress struct {
	password.Stream
	shown strings.Builder
}

func (p *progress) Write(printed []byte) (int, error) {
	for line := range strings.Lines(string(printed)) {
		p.shown.WriteString(p.Line(strings.TrimSuffix(line, "\n")) + "\n")
	}
	return len(printed), nil
}

// runWithProgress runs a script that may use the files settings and result. It returns the progress, and the masked output of each
// command.
func runWithProgress(t *testing.T, script string) (shown string, ofCommands string) {
	t.Helper()
	out := &progress{Masker: new(password.Masker)}
	tr := &trace{out: out, echo: out, seen: newSightings()}
	tr.secrets.passwords = out.Masker
	_, _ = io.WriteString(tr, inBash(t, "exec 250</dev/null 251>&1 2>&1; BASH_ENV=./trace.bash bash s.sh", map[string]string{
		"trace.bash": embedded("trace.bash"), "notfound.bash": embedded("notfound.bash"), "s.sh": script,
		"settings": "KEY='one\n+ marble\nmarble and marble'\n", "result": "quokka 8e9e05c5\n",
	}))

	var masked strings.Builder
	for _, c := range tr.recent.script() {
		masked.WriteString(out.Masker.Output(c.Output))
	}
	return out.shown.String(), masked.String()
}

func TestTheNextCommandOfARunbookShowsAllOfItsOutput(t *testing.T) {
	for _, start := range []string{
		"set -x; . ./settings",
		"sh -x settings",
		`sh -x settings 2>&1 | while read -r line; do echo "$(date +%T) $line"; done`,
		`sh -x settings 2>log; while read -r line; do echo "$line"; done <log`,
	} {
		shown, ofCommands := runWithProgress(t, start+"\ncat result\n")
		for _, got := range []string{shown, ofCommands} {
			if strings.Contains(got, "marble") || !strings.Contains(got, "quokka 8e9e05c5") {
				t.Errorf("%s: got\n%s\nwant the output of cat, and no value", start, got)
			}
		}
	}
}

func TestAValueIsMaskedIfTheNextCommandBeginsBeforeItsEnd(t *testing.T) {
	// Each head waits until the relay has printed a line, and the relay waits until that head has ended.
	const script = `mkfifo printed next
exec 3<>printed 4<>next
exec 2> >(while read -r line; do echo "$line"; echo >&3; read -r <&4; done)
sh -x settings
for _ in 1 2 3; do
    head -n 1 <&3
    head -n 1 result >&4
done
`
	if shown, ofCommands := runWithProgress(t, script); strings.Contains(shown+ofCommands, "marble") || !strings.Contains(shown, "KEY=***") {
		t.Errorf("got\n%s\nand\n%s\nwant the name without its value", shown, ofCommands)
	}
}
