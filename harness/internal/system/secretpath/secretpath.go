package secretpath

import (
	"errors"
	"fmt"
	"os"

	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// Check returns an error that names only the flag, if one of its values is not the path of a file. Empty values are ignored.
func Check(flag string, paths ...string) error {
	for _, path := range paths {
		if _, err := os.Stat(path); path != "" && err != nil {
			return hint.Add(fmt.Errorf("--%s: %w", flag, errors.Unwrap(err)), "pass the path of the file, and not its content")
		}
	}
	return nil
}
