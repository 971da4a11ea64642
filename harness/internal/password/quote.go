package password

import "strings"

// The marks around a program's output in one of firedrill's own messages.
const (
	QuoteStart = "“"
	QuoteEnd   = "”"
)

// Quote marks a line of a program's output for an error. The error may arise where no filter is at hand, such as on a host. The
// drill then filters what is between the marks, and keeps its own words.
func Quote(line string) string {
	return QuoteStart + Mask(strings.NewReplacer(QuoteStart, `"`, QuoteEnd, `"`).Replace(line)) + QuoteEnd
}
