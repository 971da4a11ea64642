package firstboot

import (
	"fmt"

	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

var emptiedAtBoot = lazyregexp.New(`^/(run|var/run|tmp)/`)

// sandboxPaths returns the commands for firstboot.sh that create the missing directories named in a unit's sandboxing settings.
// For paths that a reboot empties, it returns tmpfiles.d(5) lines instead. The other paths are created only once, so that a
// reboot does not restore a directory that a runbook removed. user is the owner, and installFlags are the matching flags for
// install(1).
func sandboxPaths(dirs []string, user, installFlags string) (commands, atEachBoot string) {
	for _, dir := range dirs {
		if emptiedAtBoot.MatchString(dir) { // "-" tolerates an existing file; ":" keeps an existing directory's mode and owner
			atEachBoot += fmt.Sprintf("d- %q :0755 :%s\n", dir, user)
		} else {
			commands += fmt.Sprintf("[ -e %[1]s ] || install -d %[2]s %[1]s || true\n", words.Quote(dir), installFlags)
		}
	}
	return commands, atEachBoot
}

// writableBinds returns drop-in lines that keep the targets of BindPaths= writable, since the overrides drop-in clears
// BindPaths=.
func writableBinds(targets []string) (lines string) {
	for _, dir := range targets {
		lines += fmt.Sprintf("ReadWritePaths=%q\n", "-"+dir)
	}
	return lines
}
