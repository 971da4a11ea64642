package outline

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// everything is the pattern that captures a command's whole output. Command substitution does that without sed.
const everything = `(?s)^(.*?)\s*$`

var (
	classes = strings.NewReplacer(`\d`, "[0-9]", `\w`, "[0-9A-Z_a-z]", `\s`, "[[:space:]]", "/", `\/`)
	// nonPOSIXSyntax matches syntax that POSIX lacks or interprets differently: flags, lazy repetition, alternation and other letter
	// escapes.
	nonPOSIXSyntax = lazyregexp.New(`\(\?|[*+?]\?|\||\\[0-9A-Za-z]`)
)

// extended converts a harness.Fact pattern to a POSIX extended regular expression that matches a whole line, for use in sed.
// The pattern must have exactly one group, preceded by ^ or literal text so that sed can find its start.
func extended(pattern string) (string, error) {
	if _, err := regexp.Compile(pattern); err != nil {
		return "", err
	}
	text := classes.Replace(strings.TrimPrefix(pattern, "(?m)"))
	if nonPOSIXSyntax.MatchString(text) || strings.Count(text, "(") != 1 || strings.ContainsAny(text[:1], "([.") {
		return "", fmt.Errorf("cannot convert the pattern %s for sed: "+
			"it must have one group preceded by text, and use only character classes and repetitions", pattern)
	}
	if !strings.HasPrefix(text, "^") {
		text = "^.*" + text
	}
	if !strings.HasSuffix(text, "$") {
		text += ".*$"
	}
	return text, nil
}
