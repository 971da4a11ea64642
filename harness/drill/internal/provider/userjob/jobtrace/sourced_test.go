package jobtrace

import (
	"fmt"
	"strings"
	"testing"
)

func TestTheValuesOfASourcedFileAreNotTraced(t *testing.T) {
	const settings = `A=marble
export B="marble-$(basename /x)" "C=marble"
declare -x D='marble
marble'
readonly E=(marble)
: "${F:=marble}"
G=${G:-marble}`
	run, status := trace(t, "cron", `printenv SETTINGS >settings; set -a; . ./settings; etcdctl bad`, "SETTINGS="+settings)
	if got := fmt.Sprint(evaluate(run, status).Trace); strings.Contains(got, "marble") {
		t.Errorf("got %s, want no value", got)
	}
}
