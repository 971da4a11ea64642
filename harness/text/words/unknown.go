package words

import (
	"fmt"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// Unknown returns an error for a name that does not exist. Its hint is the closest names, or else the given advice.
func Unknown(kind, name string, names []string, advice string) error {
	if near := Nearest(name, names); len(near) > 0 {
		advice = "did you mean " + strings.Join(near, " or ") + "?"
	}
	return hint.Add(fmt.Errorf("there is no %s %q", kind, name), "%s", advice)
}
