package sandbox

import (
	"io/fs"
	"os"
	"strings"
)

var settings = []struct{ name, denies, allows string }{
	{"kernel.unprivileged_userns_clone", "0", "1"},
	{"kernel.apparmor_restrict_unprivileged_userns", "1", "0"}, // Ubuntu 24.04
	{"user.max_user_namespaces", "0", "10000"},
}

// UserNamespaceRemedy returns the advice that allows user namespaces on this machine, or "" if no setting denies them.
func UserNamespaceRemedy() string { return remedy(os.DirFS("/proc/sys")) }

func remedy(sysctl fs.FS) string {
	for _, s := range settings {
		text, err := fs.ReadFile(sysctl, strings.ReplaceAll(s.name, ".", "/"))
		if err == nil && string(text) == s.denies+"\n" {
			return "allow user namespaces (sudo sysctl " + s.name + "=" + s.allows + ")"
		}
	}
	return ""
}
