package starter

// factsFile is the name of the file, next to the scripts, that has the cluster's facts and the user's settings.
const factsFile = "facts.bash"

// These begin the lines that divide facts.bash. Only a self-contained script has settingsEnd.
const (
	blockBegin  = "# BEGIN GENERATED FACTS"
	blockEnd    = "# END GENERATED FACTS"
	settingsEnd = "# END OF YOUR SETTINGS"
)

const factsHeader = `# The settings of the runbooks in this directory. lib/defaults.bash describes them.
# shellcheck disable=SC2034 # the library reads these variables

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
