package supervisor

import (
	"fmt"

	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// RemoveScript returns a command that removes a directory. Mount points cannot be removed, so it fails only if a file remains.
func RemoveScript(dir string) string {
	return fmt.Sprintf(`{ rm -rf %[1]s || [ -z "$(find %[1]s -type f 2>&1)" ]; }`, words.Quote(dir))
}
