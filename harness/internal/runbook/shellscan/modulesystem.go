package shellscan

import (
	"slices"
	"strings"
)

// systemPrograms lists Ansible's modules for parts of an operating system that a plain Debian does not have, by the program that
// shows whether a host has that part.
var systemPrograms = map[string]string{
	"yum":                  "yum yum_repository yum_versionlock",
	"dnf":                  "dnf dnf5 dnf_config_manager dnf_versionlock copr",
	"rpm":                  "rpm_key apt_rpm urpmi rhel_rpm_ostree rpm_ostree_pkg rpm_ostree_upgrade",
	"subscription-manager": "redhat_subscription rhn_channel rhn_register rhsm_release rhsm_repository",
	"zypper":               "zypper zypper_repository",
	"apk":                  "apk",
	"pacman":               "pacman pacman_key",
	"emerge":               "portage",
	"snap":                 "snap snap_alias",
	"getenforce":           "selinux seboolean sefcontext selinux_permissive selogin seport",
	"firewall-cmd":         "firewalld firewalld_info",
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
