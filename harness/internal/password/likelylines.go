package password

import (
	"slices"
	"strings"
)

// lineCues are parts of the usual names of secrets, in lower case.
var lineCues = []string{"pass", "pw=", "pwd", "secret", "token", "_key", "-key", "apikey", "webhook", "authorization:", "--user", "_user=", " -u "}

// LikelyLines returns the lines of a log or a dump that are worth searching for secrets. It is much faster than that search.
func LikelyLines(text string) string {
	var likely strings.Builder
	for line := range strings.Lines(text) {
		lower := strings.ToLower(line)
		has := func(cue string) bool { return strings.Contains(lower, cue) }
		if slices.ContainsFunc(lineCues, has) || (has("://") && has("@")) {
			likely.WriteString(line)
		}
	}
	return likely.String()
}
