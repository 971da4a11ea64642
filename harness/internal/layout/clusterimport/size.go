package clusterimport

import (
	"fmt"
	"path"
	"strconv"
	"strings"
)

// findDatabaseSize reads the size of the member's database file. Like a snapshot, that file includes the free pages.
func (n *node) findDatabaseSize() {
	file := path.Join(n.member.DataDir, "member/snap/db")
	_, size, _ := strings.Cut(n.shell.ask(showStatus, file), " ")
	bytes, err := strconv.ParseInt(size, 10, 64)
	if err != nil {
		n.note("could not read the size of %s; check `database-size` in %s", file, settingsFile)
		return
	}
	n.databaseBytes = bytes
}

// databaseSize returns the size of the largest database, rounded up to whole MiB, or "" if none is known.
func databaseSize(members []*node) string {
	const mebibyte = 1 << 20
	var largest int64
	for _, n := range members {
		largest = max(largest, n.databaseBytes)
	}
	if largest == 0 {
		return ""
	}
	return fmt.Sprintf("%dMiB", (largest-1)/mebibyte+1)
}
