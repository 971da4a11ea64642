package firstboot

import (
	"fmt"

	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
	"github.com/etcd-firedrill/firedrill/harness/words"
)

var emptiedAtBoot = lazyregexp.New(`^/(run|var/run|tmp)/`)

// sandboxPaths returns the commands for firstboot.sh that create the missing paths of a unit's sandbox. Only paths that no
// server keeps get lines of tmpfiles.d(5), so that a reboot does not repair one that a runbook has removed. user owns them, and
// installFlags say so to install(1).
func sandboxPaths(dirs []string, user, installFlags string) (commands, atEachBoot string) {
	for _, dir := range dirs {
		if emptiedAtBoot.MatchString(dir) { // "-" ignores that it is a file, and ":" leaves a directory as it is
			atEachBoot += fmt.Sprintf("d- %q :0755 :%s\n", dir, user)
		} else {
			commands += fmt.Sprintf("[ -e %[1]s ] || install -d %[2]s %[1]s || true\n", words.Quote(dir), installFlags)
		}
	}
	return commands, atEachBoot
}

// writableBinds returns the lines of a drop-in that keep the targets of BindPaths= writable, although overrides resets that.
func writableBinds(targets []string) (lines string) {
	for _, dir := range targets {
		lines += fmt.Sprintf("ReadWritePaths=%q\n", "-"+dir)
	}
	return lines
}
