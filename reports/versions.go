package reports

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
)

// versions fills in which etcd each host ran, if it was not the same everywhere and throughout.
func (r *Report) versions(before, after []harness.MemberView) {
	was := versionsOf(before)
	is := versionsOf(after)
	for _, version := range slices.Concat(slices.Collect(maps.Values(was)), slices.Collect(maps.Values(is))) {
		if version != r.EtcdVersion {
			r.VersionsBefore = was
			r.VersionsAfter = is
		}
	}
}

func versionsOf(views []harness.MemberView) map[string]string {
	of := map[string]string{}
	for _, v := range views {
		if v.Error == "" && v.Version != "" {
			of[v.Host] = v.Version
		}
	}
	return of
}

// Etcd returns the version of etcd, or which hosts ran which: "3.5.36 on m1 and m3, 3.6.17 on m2".
func (r Report) Etcd() string {
	all := map[string]string{}
	maps.Copy(all, r.VersionsBefore)
	for host, version := range r.VersionsAfter {
		if before, there := all[host]; there && before != version {
			return spread(r.VersionsBefore) + ", later " + spread(r.VersionsAfter)
		}
		all[host] = version
	}
	return cmp.Or(spread(all), r.EtcdVersion)
}

// spread lists each version with its hosts. If there is only one version, the hosts are omitted.
func spread(versions map[string]string) string {
	hosts := map[string][]string{}
	for host, version := range versions {
		hosts[version] = append(hosts[version], host)
	}
	var parts []string
	for version, on := range hosts {
		if len(hosts) == 1 {
			return version
		}
		slices.Sort(on)
		parts = append(parts, version+" on "+strings.Join(on, " and "))
	}
	slices.Sort(parts)
	return strings.Join(parts, ", ")
}
