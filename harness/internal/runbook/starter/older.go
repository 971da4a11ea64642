package starter

import (
	"fmt"
	"strconv"

	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// These read the scripts that predate the library.
var (
	olderFacts   = lazyregexp.New(`(?s)# Update these facts when the cluster changes\.\n.*?\n(timeout=|main\(\))`)
	olderTimeout = lazyregexp.New(`(?m)^timeout=(\d+)\s`)
)

const olderDefaultTimeout = 600

func valuesOfOlder(script string) map[string]string {
	values := valuesIn(olderFacts.FindString(script))
	delete(values, "timeout")
	delete(values, "host_facts") // a list of names
	return values
}

// settingsOfOlder returns the user's settings for the successors of some scripts: the longest timeout that the user has chosen.
func settingsOfOlder(scripts ...userFile) string {
	var longest int
	for _, script := range scripts {
		for _, match := range olderTimeout.FindAllStringSubmatch(script.text, -1) {
			if seconds, _ := strconv.Atoi(match[1]); seconds != olderDefaultTimeout {
				longest = max(longest, seconds)
			}
		}
	}
	if longest == 0 {
		return exampleSettings
	}
	return fmt.Sprintf("%s\ntimeout=%d\n", exampleSettings, longest)
}
