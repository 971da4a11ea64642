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
PIN=98
export EXPORTED="marble $PLAIN" SECOND=marble
WORDS='marble ls'
: "${DEFAULT:=marble}"
COMPUTED=$(cat value)
: "${ENCODED:=marble==}"
: "${READ:=$(cat value)}"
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
			`PS4='+$0:${LINENO:-1}:${FUNCNAME-}: '`, `PS4='$0: '`,
			`PS4='[$$] '`, `PS4='[\d \t] '`, `PS4="$(date) "`, `PS4='++ '`, `tag='[backup job]'; PS4="$tag "`, `tag='[a job] '; PS4=$tag`,
			`PS4="[$(date +%F_%T)] "`, `PS4='${BOLD:-}[$0]${RESET:-} '`, `PS4="$(basename $0):1: "`, `PS4="$(echo a job) > "`,
			`PS4='+($0:${LINENO:-1}): ${FUNCNAME:+${FUNCNAME}(): }'`, `PS4="$(date "+%F %T") | "`, `PS4='\[\e[33m\]+ \[\e[0m\]'`, "PS4='\n> '",
		} {
			script := prompt + "\nset -x\n. ./settings\nls --color=never -d $DIR/none || true\n"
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
				if strings.Contains(got, "marble") || strings.Contains(got, "98") || !strings.Contains(got, "PLAIN=***") {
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
	const settings = `HOSTS="
node1
node2"
STAMP=$(date +%F)
KEY=$(cat key)
level=info msg=begun
`
	for _, prompt := range []string{
		"# PS4 is not set", "PS4=$old", `PS4="${PS4:-+ }"`, `PS4='$(date +%T) '`, `PS4='\t '`, `PS4='$0: '`,
		`tag='[backup job]'; PS4="$tag "`, "prev=$PS4; PS4=$prev", `PS4='$(basename $0): '`, `PS4='${BASH_SOURCE}:${LINENO}: '`,
		`PS4='+(${BASH_SOURCE}:${LINENO}): ${FUNCNAME[0]:+${FUNCNAME[0]}(): }'`,
	} {
		m := new(Masker)
		m.LearnFile("settings", settings)
		m.LearnScript(prompt, nil)
		for output, want := range map[string]string{
			"+ host=node1\nssh: connect to host node1: refused":  "+ host=***\nssh: connect to host node1: refused",
			"+ HOSTS=node1\n+ ssh node1\nssh: no route to node1": "+ HOSTS=***\n+ ssh node1\nssh: no route to node1",
			"+ STAMP=today\nError: no answer":                    "+ STAMP=***\nError: no answer",
			"++ KEY=one\nError: no answer":                       "++ KEY=***\nError: no answer",
			"+ KEY=\nError: no answer":                           "+ KEY=***\nError: no answer",
			"+ KEY=one\njob: 3: DEST: parameter not set":         "+ KEY=***\njob: 3: DEST: parameter not set",
			"+ [ -z node1 ]\nError: no answer":                   "+ [ ***\nError: no answer",

			"+(job:3): main(): cp s3://b/latest --to=/srv/a.db":   "",
			"job:12: '[' -f /srv/a.db ']'":                        "",
			"2027/01/04 13:08:29 ERROR : etcd.db: Failed to copy": "",
			"13:08:29 dd if=/a of=/b":                             "",
			"Error: no leader":                                    "",
			"[ ERROR ] no space left on device":                   "",
			"/opt/job: line 4: : No such file or directory":       "",
			"n1 : ok=2 failed=1":                                  "",
			"the restore test has failed":                         "",
			`level=fatal msg="no space left on device"`:           "",
			"Main process exited, code=exited, status=1/FAILURE":  "",
		} {
			if want = cmp.Or(want, output); m.Text(output) != want {
				t.Errorf("%s: got %q, want %q", prompt, m.Text(output), want)
			}
		}
	}
}
