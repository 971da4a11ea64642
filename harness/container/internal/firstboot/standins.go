package firstboot

import (
	_ "embed" // for the script
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

//go:embed standins.sh
var standInScript string

// standIns returns the commands that install stubs for the host's services that a drill does not run.
func standIns(m layout.Member) string {
	var script strings.Builder
	script.WriteString(standInScript)
	for _, unit := range m.StandIns {
		script.WriteString("enable_stand_in " + unit + "\n")
	}
	for _, s := range m.Services {
		script.WriteString("prepare_stand_in " + realhost.StandInDir + "/" + s.Unit)
		for _, word := range append([]string{s.Program, strings.Join(s.Dependencies, "\n")}, s.DropIns...) {
			script.WriteString(" " + words.Quote(word))
		}
		script.WriteString("\n")
	}
	return script.String()
}
