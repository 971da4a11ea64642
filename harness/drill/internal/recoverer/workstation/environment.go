package workstation

import (
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/realhost"
)

// environmentFile sets the variables of --env. These are not arguments, because ps and `pgrep -f` would see those.
const environmentFile = ownDir + "/environment"

// The commands for sh that prepare a runbook's environment, before environmentFile overrides it.
const (
	// readProfile sets the variables of a login, which include the PATH of the user's node.
	readProfile = `eval "$(` + ownDir + `/login sh)"`
	// readSearchPath sets only that PATH.
	readSearchPath = "[ ! -e " + realhost.SearchPathFile + " ] || . " + realhost.SearchPathFile
)

// exports returns the text of environmentFile. Of two values for one name, the later wins.
func exports(env []string) string {
	var text strings.Builder
	for _, pair := range env {
		text.WriteString("export " + singleQuoted(pair) + "\n")
	}
	return text.String()
}
