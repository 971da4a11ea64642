package planfile

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

const ignoreFile = ".gitignore"

// keepLibrary overrides the patterns of parent directories and of the user's configuration: see gitignore(5).
const keepLibrary = `# The runbooks need their library. Many templates of .gitignore would leave it out.
!/lib/
!/lib/host/
!/lib/**/*.bash
`

// HasLibrary reports whether a directory has the library of the starter runbooks.
func HasLibrary(dir string) bool {
	_, err := os.Stat(filepath.Join(dir, "lib", "load.bash"))
	return err == nil
}

// ProtectLibrary makes Git keep the library in a directory of runbooks. It appends to an existing .gitignore. It returns the
// path of that file if it has changed it, or else "".
func ProtectLibrary(dir string) (string, error) {
	if !HasLibrary(dir) {
		return "", nil
	}
	name := filepath.Join(dir, ignoreFile)
	old, err := os.ReadFile(name)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return "", err
	}
	if strings.Contains(string(old), "!/lib/") {
		return "", nil
	}

	lines := keepLibrary
	if len(old) > 0 {
		lines = "\n" + lines
	}
	file, err := os.OpenFile(name, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o644)
	if err != nil {
		return "", err
	}
	_, err = file.WriteString(lines)
	return name, errors.Join(err, file.Close())
}
