package workstation

import (
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// environmentFile sets the variables of --env. These are not arguments, because ps and `pgrep -f` would see those.
const environmentFile = ownDir + "/environment"

// The commands for sh that prepare a runbook's environment, before environmentFile overrides it.
const (
	// readSearchPath sets the PATH of the user's node.
	readSearchPath = "[ ! -e " + realhost.SearchPathFile + " ] || . " + realhost.SearchPathFile
	// readProfile also sets the other variables of a login.
	readProfile = readSearchPath + "; [ ! -e " + loginScript + ` ] || eval "$(` + loginScript + ` sh)"`
)

const loginScript = ownDir + "/login"

// useProfiles makes a runbook's shells read the user's login profiles. Without any, the shells save that time.
func (w *Workstation) useProfiles() {
	if w.layout.MayHaveProfile() {
		w.Files[loginScript] = embedded("login")
	}
}

// exports returns the text of environmentFile. Of two values for one name, the later wins.
func exports(env []string) string {
	var text strings.Builder
	for _, pair := range env {
		text.WriteString("export " + words.SingleQuote(pair) + "\n")
	}
	return text.String()
}
