package password

import (
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/password/allowlist"
)

// Quote marks a line of a program's output for an error. The error may arise where no filter is at hand, such as on a host. The
// drill then filters what is between the marks, and keeps its own words.
func Quote(line string) string {
	line = strings.NewReplacer(allowlist.QuoteStart, `"`, allowlist.QuoteEnd, `"`).Replace(line)
	return allowlist.QuoteStart + Mask(line) + allowlist.QuoteEnd
}
