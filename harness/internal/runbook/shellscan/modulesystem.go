package shellscan

import (
	"slices"
	"strings"
)

// systemPrograms lists Ansible's modules for parts of an operating system that a plain Debian does not have, by the program that
// shows whether a host has that part.
var systemPrograms = map[string]string{
	"yum":                  "yum yum_repository yum_versionlock",
	"dnf":                  "dnf dnf5 dnf_versionlock",
	"rpm":                  "rpm_key",
	"subscription-manager": "redhat_subscription rhsm_repository",
	"zypper":               "zypper zypper_repository",
	"apk":                  "apk",
	"pacman":               "pacman",
	"snap":                 "snap",
	"getenforce":           "selinux seboolean sefcontext seport",
	"firewall-cmd":         "firewalld",
}

// SystemProgramOf returns the program that a host has if an Ansible module can work there, or "" if any host will do.
func SystemProgramOf(module string) string {
	name := OfModule(module).Program
	for program, names := range systemPrograms {
		if slices.Contains(strings.Fields(names), name) {
			return program
		}
	}
	return ""
}

// IsSystemProgram reports whether SystemProgramOf returns a program for some module.
func IsSystemProgram(program string) bool { return systemPrograms[program] != "" }
