package password

import (
	"cmp"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// A backup job, and a script behind ssh, run without a trace. Only their output shows what they have sourced.
func TestSetXShowsNoValueOfASourcedFile(t *testing.T) {
	const settings = `PLAIN=marble
PIN=77
export EXPORTED="marble $PLAIN" SECOND=marble
WORDS='marble ls'
: "${DEFAULT:=marble}"
COMPUTED=$(cat value)
LINES='marble one

+marble two
{
  "id": "marble three"
}'
QUOTED="{
  \"marble\": \"$PLAIN\"
marble's"
COPY=$LINES
SECOND_LINE="x
$PLAIN"
BEFORE_PROGRAM="$PLAIN ls"
: "${LINES:?}" "${TWO:=marble
marble}"
test "$LINES"
[ -n "$PLAIN" ] || exit
[ "$COMPUTED" != none ] || exit
[ ! -z "$LINES" ] || exit
test "$EXPORTED" != none
test -n "$PLAIN"
[ -z "${BASH_VERSION-}" ] || { [[ -n $PLAIN ]] && [[ $LINES != none ]]; }
DIR=/srv/backups
`
	for _, shell := range []string{"bash", "sh"} {
		for _, prompt := range []string{
			"", `PS4='+ ${LINENO:-1}: '`, `PS4='${LINENO:-1}: '`, `export PS4="[$0] "`, `PS4='>'`, `PS4=--`, `PS4='line${LINENO:-1}'`,
			`PS4='+$0:${LINENO:-1}:${FUNCNAME-}: '`, `PS4='$0: '`, `PS4="$(date "+%F %T") | "`, `PS4='\[\e[33m\]+ \[\e[0m\]'`, "PS4='\n> '",
		} {
			script := prompt + "\nset -x\n. ./settings\nls -d $DIR/none || true\n"
			dir := t.TempDir()
			for name, text := range map[string]string{"job": script, "settings": settings, "value": "marble\nmarble"} {
				if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
					t.Fatal(err)
				}
			}
			job := exec.CommandContext(t.Context(), shell, "job")
			job.Dir = dir
			output, err := job.CombinedOutput()
			if err != nil {
				t.Fatalf("%s, %s: %v\n%s", shell, prompt, err, output)
			}

			m := new(Masker)
			m.LearnFile("settings", settings)
			m.LearnScript(script, nil)
			stream := Stream{Masker: m}
			var byLine strings.Builder
			for line := range strings.SplitSeq(string(output), "\n") {
				byLine.WriteString(stream.Line(line) + "\n")
			}

			for _, got := range []string{m.Text(string(output)), byLine.String()} {
				if strings.Contains(got, "marble") || strings.Contains(got, "77") || !strings.Contains(got, "PLAIN=***") {
					t.Errorf("%s, %s: got\n%s\nwant the names without their values", shell, prompt, got)
				}
				if strings.Count(got, "/srv/backups/none") != 2 {
					t.Errorf("%s, %s: got\n%s\nwant the path in the command that uses it, and in its error", shell, prompt, got)
				}
			}
		}
	}
}

func TestWhatIsKnownOfSetXHidesNoMessage(t *testing.T) {
	m := new(Masker)
	m.LearnFile("job", `#!/bin/bash
# An older version has set PS4 here.
PS4='${BASH_SOURCE}:${LINENO}: '
HOSTS="
node1
node2"
level=info msg=begun code=$(curl http://node1)
ssh node1 true
`)
	for output, want := range map[string]string{
		"+ host=node1\nssh: connect to host node1: Connection refused": "+ host=***\nssh: connect to host node1: Connection refused",
		"job:3: HOSTS=node1\njob:4: ssh node1\nssh: no route to node1": "job:3: HOSTS=***\njob:4: ssh node1\nssh: no route to node1",
		"+ code=000\nError: no answer":                                 "+ code=***\nError: no answer",
		"+ [ -z node1 ]\nError: no answer":                             "+ [ ***\nError: no answer",
		"[ ERROR ] no space left on device":                            "",
		"job: line 4: : No such file or directory":                     "",
		"n1 : ok=2 failed=1":                                           "",
		`level=fatal msg="no space left on device"`:                    "",
		"Main process exited, code=exited, status=1/FAILURE":           "",
		"job:12: '[' -f /srv/a.db ']'":                                 "",
	} {
		if want = cmp.Or(want, output); m.Text(output) != want {
			t.Errorf("got %q, want %q", m.Text(output), want)
		}
	}
}
