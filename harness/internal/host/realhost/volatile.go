package realhost

import (
	"slices"
	"strings"
)

// Volatile lists the directories that a reboot empties.
var Volatile = []string{"/tmp", "/run", "/var/run", "/dev/shm"}

// IsVolatile reports whether a path is in a Volatile directory.
func IsVolatile(name string) bool {
	return slices.ContainsFunc(Volatile, func(dir string) bool { return strings.HasPrefix(name+"/", dir+"/") })
}
