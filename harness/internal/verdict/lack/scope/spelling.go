package scope

import (
	"slices"
	"strings"
)

// Names that are common in runbooks. A name that is almost one of them is treated as a typo. Comparing with all installed
// programs would give false matches, such as yq for jq.
var (
	usualPrograms  = strings.Fields("etcd systemctl journalctl crictl kubectl kubeadm sudo chown chmod mkdir sleep echo grep curl rsync openssl hostname export")
	usualInAnsible = strings.Fields("command shell service systemd copy file template lineinfile replace debug assert wait_for set_fact default")
	usualInPython  = strings.Fields("subprocess argparse pathlib shutil json time yaml paramiko")
)

// lookalikes are real programs whose names look like typos.
var lookalikes = strings.Fields("kubectx zsync")

// misspells reports whether an unknown name differs from a known one by a typo.
func misspells(name string, known []string) bool {
	if slices.Contains(known, name) || slices.Contains(lookalikes, name) {
		return false
	}
	return slices.ContainsFunc(known, func(right string) bool { return isTypo(name, right) })
}

// Minimum name lengths at which a typo can be distinguished from a different name.
const (
	minForOmission = 4 // a letter is missing, or two are swapped
	minForAddition = 5 // a letter is wrong, or there is one too many
)

// isTypo reports whether one letter differs, or two are swapped. A different digit, as in db-4 or etcd3, is not a typo.
func isTypo(typed, right string) bool {
	length := len(right)
	typed, right = differingParts(typed, right)
	switch {
	case length < minForOmission || strings.ContainsAny(typed+right, "0123456789"):
		return false
	case len(typed) == 2 && len(right) == 2:
		return typed[0] == right[1] && typed[1] == right[0]
	case typed == "":
		return len(right) == 1
	}
	return length >= minForAddition && len(typed) == 1 && len(right) <= 1
}

// isWithinOneEdit reports whether two texts differ in at most one character, or in the order of two.
func isWithinOneEdit(typed, right string) bool {
	typed, right = differingParts(typed, right)
	if len(typed) == 2 && len(right) == 2 {
		return typed[0] == right[1] && typed[1] == right[0]
	}
	return len(typed) <= 1 && len(right) <= 1
}

// differingParts returns two texts without their common beginning and end.
func differingParts(typed, right string) (string, string) {
	for typed != "" && right != "" && typed[0] == right[0] {
		typed = typed[1:]
		right = right[1:]
	}
	for typed != "" && right != "" && typed[len(typed)-1] == right[len(right)-1] {
		typed = typed[:len(typed)-1]
		right = right[:len(right)-1]
	}
	return typed, right
}
