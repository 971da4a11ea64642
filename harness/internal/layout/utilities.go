package layout

import (
	"maps"
	"path"
	"slices"
	"strings"
)

// The name of the time zones among the Utilities, and their directory.
const (
	TimeZones   = "tzdata"
	TimeZoneDir = "/usr/share/zoneinfo"
)

// ServerPrograms has the other programs that come with each utility. The images' common.sh installs their packages.
var ServerPrograms = map[string]string{
	"bc":          "",
	"bzip2":       "bunzip2 bzcat bzip2recover",
	"cpio":        "",
	"dig":         "delv mdig nsupdate",
	"host":        "",
	"lsb_release": "",
	"lz4":         "lz4c lz4cat unlz4",
	"nslookup":    "",
	"time":        "",
	TimeZones:     "",
	"unzip":       "funzip zipinfo",
	"uuidgen":     "",
	"zip":         "",
	"zstd":        "pzstd unzstd zstdcat zstdmt",
}

// Utilities returns the names of the software that a default server has, and that a minimal one may lack.
func Utilities() []string { return slices.Sorted(maps.Keys(ServerPrograms)) }

func isUtility(name string) bool { return slices.Contains(Utilities(), name) }

// UtilityPaths returns the paths of a utility on the drill's machines.
func UtilityPaths(utility string) (paths []string) {
	if utility == TimeZones {
		return []string{TimeZoneDir}
	}
	for program := range strings.FieldsSeq(utility + " " + ServerPrograms[utility]) {
		paths = append(paths, path.Join("/usr/bin", program))
	}
	return paths
}

// GuessedUtilities returns the utilities that the machine gets although the user's may lack them.
func (m Member) GuessedUtilities() []string {
	if m.System.Utilities != nil {
		return nil
	}
	return slices.DeleteFunc(Utilities(), func(name string) bool { return slices.ContainsFunc(UtilityPaths(name), m.HasFile) })
}

// AbsentUtilityPaths returns the paths of the utilities that the user's node is known to lack.
func (m Member) AbsentUtilityPaths() (paths []string) {
	for _, name := range Utilities() {
		if m.System.Utilities != nil && !slices.Contains(m.System.Utilities, name) {
			paths = append(paths, UtilityPaths(name)...)
		}
	}
	return slices.DeleteFunc(paths, m.HasFile)
}
