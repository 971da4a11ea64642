package firstboot

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
	"github.com/etcd-firedrill/firedrill/harness/words"
)

var emptiedAtBoot = lazyregexp.New(`^/(run|var/run|tmp)/`)

// sandboxPaths returns the commands for firstboot.sh that create the missing paths of a unit's sandbox. Only paths that no
// server keeps get lines of tmpfiles.d(5), so that a reboot does not repair one that a runbook has removed.
func sandboxPaths(m layout.Member) (commands, atEachBoot string) {
	for _, dir := range slices.Concat(m.SandboxPaths, m.BindTargets) {
		if emptiedAtBoot.MatchString(dir) { // "-" ignores that it is a file, and ":" leaves a directory as it is
			atEachBoot += fmt.Sprintf("d- %q :0755 :%s\n", dir, cmp.Or(m.User, "root"))
		} else {
			commands += fmt.Sprintf(`[ -e %s ] || install -d -o "$user" -g "$group" %[1]s || true`+"\n", words.Quote(dir))
		}
	}
	return commands, atEachBoot
}

// writableBinds returns the lines of a drop-in that keep the targets of BindPaths= writable, although overrides resets that.
func writableBinds(m layout.Member) (lines string) {
	for _, dir := range m.BindTargets {
		lines += fmt.Sprintf("ReadWritePaths=%q\n", "-"+dir)
	}
	return lines
}
