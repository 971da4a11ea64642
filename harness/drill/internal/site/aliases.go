package site

import (
	"context"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
)

// etcHosts returns a host's /etc/hosts, or "" if it has none.
func etcHosts(ctx context.Context, h harness.Host) string {
	var file SmallFile
	if err := h.Download(ctx, "/etc/hosts", &file); err != nil {
		return ""
	}
	return string(file.Bytes())
}

// isInHostsFile reports whether any host has a name in its /etc/hosts.
func (s *Site) isInHostsFile(ctx context.Context, name string) bool {
	for _, h := range s.Hosts.Present() {
		for line := range strings.Lines(etcHosts(ctx, h)) {
			if entry, _, _ := strings.Cut(line, "#"); slices.Contains(strings.Fields(entry), name) {
				return true
			}
		}
	}
	return false
}

// commonNames returns the names that all of the files assign to an address. files holds their contents, in the format of
// hosts(5).
func commonNames(files []string, address string) (common []string) {
	for i, file := range files {
		var names []string
		for line := range strings.Lines(file) {
			entry, _, _ := strings.Cut(line, "#")
			if fields := strings.Fields(entry); len(fields) > 1 && fields[0] == address {
				names = append(names, fields[1:]...)
			}
		}
		if i == 0 {
			common = names
		}
		common = slices.DeleteFunc(slices.Clone(common), func(name string) bool { return !slices.Contains(names, name) })
	}
	return common
}
