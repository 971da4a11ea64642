package workstation

import (
	"fmt"
	"io"
	"strings"
	"sync"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness/internal/password"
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

		got := "\n" + tr.secrets.passwords.Text(printed.String())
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
