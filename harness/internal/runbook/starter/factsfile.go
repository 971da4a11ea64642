package starter

import (
	"maps"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// factsFile is the name of the file, next to the scripts, that has the cluster's facts and the user's settings.
const factsFile = "facts.bash"

// These begin the lines that divide facts.bash. An update takes any change of those lines for an edit.
// Only a self-contained script has settingsEnd.
const (
	blockBegin  = "# BEGIN GENERATED FACTS"
	blockEnd    = "# END GENERATED FACTS"
	settingsEnd = "# END OF YOUR SETTINGS"
)

const factsHeader = `# The settings of the runbooks in this directory. lib/defaults.bash describes them.
# shellcheck shell=bash disable=SC2034 # the library reads these variables

`

const exampleSettings = `
# Put your own settings here. They override the facts above, and "firedrill runbook update" keeps them.

# timeout=600 # seconds, for a command on a host, for a hook, and for etcd to load its data

# restore.sh and rebuild.sh call these hooks on this machine. They must be safe to repeat.
# "on HOST COMMAND..." runs a command as root on a host of etcd.
# stop_clients() { for host in "${hosts[@]}"; do on "$host" systemctl stop my-app; done; }
# start_clients() { for host in "${hosts[@]}"; do on "$host" systemctl start my-app; done; }
`

// blockOf puts assignments between the markers. The checksum shows later whether they were edited.
func blockOf(assignments string) string {
	return blockBegin + `. Do not edit: "firedrill runbook update" replaces this block.` + "\n" +
		assignments +
		blockEnd + ". Checksum: " + checksumOf(assignments) + "\n"
}

// blockPattern captures the assignments and the checksum of the generated block.
var blockPattern = lazyregexp.New(`(?m)^` + blockBegin + `.*\n((?s).*?)^` + blockEnd + `\. Checksum: (\w+)$\n?`)

// blockIn returns the generated block of a file, or "" unless each marker is there exactly once.
func blockIn(text string) (block string, isEdited bool) {
	if strings.Count(text, blockBegin) != 1 || strings.Count(text, blockEnd) != 1 {
		return "", false
	}
	match := blockPattern.FindStringSubmatch(text)
	if match == nil {
		return "", false
	}
	return match[0], match[0] != blockOf(match[1])
}

// settingsIn returns the part of a self-contained script that stands for facts.bash, or "".
func settingsIn(script string) string {
	_, rest, _ := strings.Cut(script, "\n"+blockBegin)
	settings, _, found := strings.Cut(rest, "\n"+settingsEnd)
	if !found {
		return ""
	}
	return blockBegin + settings + "\n"
}

// assignment captures the name and the value of a variable, as the generator writes it.
var assignment = lazyregexp.New(`(?m)^(?:declare -A )?(\w+)=(\(\n(?s:.*?)\n\)|.*)`)

// valuesIn returns the variables that a text assigns. An empty value counts as none.
func valuesIn(text string) map[string]string {
	values := map[string]string{}
	for _, match := range assignment.FindAllStringSubmatch(text, -1) {
		if match[2] != "''" {
			values[match[1]] = match[2]
		}
	}
	return values
}

// lostValues returns the names of the variables that have another value in a new block, or none.
func lostValues(old map[string]string, block string) []string {
	current := valuesIn(block)
	return slices.DeleteFunc(slices.Sorted(maps.Keys(old)), func(name string) bool { return old[name] == current[name] })
}
