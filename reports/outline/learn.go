package outline

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

// everything is the pattern of a fact that is all that was printed, which a shell's
// command substitution is already.
const everything = `(?s)^(.*?)\s*$`

var (
	classes = strings.NewReplacer(`\d`, "[0-9]", `\w`, "[0-9A-Z_a-z]", `\s`, "[[:space:]]", "/", `\/`)
	// foreign is what POSIX does not have, or reads in another way: flags, lazy
	// repetitions, choices and other escaped letters.
	foreign = lazyregexp.New(`\(\?|[*+?]\?|\||\\[0-9A-Za-z]`)
)

// extended is a fact's pattern as a POSIX extended regular expression for one whole line,
// as sed takes it between slashes. The fact must be its only group. Before it must stand
// the beginning of the line or a text, so that sed finds where it begins.
func extended(pattern string) (string, error) {
	if _, err := regexp.Compile(pattern); err != nil {
		return "", err
	}
	text := classes.Replace(strings.TrimPrefix(pattern, "(?m)"))
	if foreign.MatchString(text) || strings.Count(text, "(") != 1 || strings.ContainsAny(text[:1], "([.") {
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
