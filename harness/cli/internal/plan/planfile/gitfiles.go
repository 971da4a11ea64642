package planfile

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/system/wholefile"
)

// The files for Git lie in the directories that they are about. There, they override the patterns of parent directories and of
// the user's configuration: see gitignore(5) and gitattributes(5).
const (
	ignoreFile     = ".gitignore"
	attributesFile = ".gitattributes"
)

const keepLibrary = `# The runbooks need their library. Many templates of .gitignore would leave it out.
!/lib/
!/lib/host/
!/lib/**/*.bash
`

const (
	whyLF = "# These files are used on Linux, so Git must not give them CRLF line endings.\n"

	lfForAll      = whyLF + "* text=auto eol=lf\n"
	lfForStarters = whyLF + "/*.sh text eol=lf\n*.bash text eol=lf\n/backup.conf text eol=lf\n"
	noConversion  = whyLF + "* -text\n" // a node's files must keep every byte
)

// HasLibrary reports whether a directory has the library of the starter runbooks.
func HasLibrary(dir string) bool {
	_, err := os.Stat(filepath.Join(dir, "lib", "load.bash"))
	return err == nil
}

// ProtectRunbooks makes Git keep the library in a directory of runbooks, and the line endings of the scripts. It returns the
// paths of the files that it has written or appended to.
func ProtectRunbooks(dir string) (changed []string, err error) {
	if !HasLibrary(dir) {
		return nil, nil
	}
	attributes := filepath.Join(dir, attributesFile)
	lines := lfForStarters // the directory's other files may have the team's own rules
	if _, err := os.Lstat(attributes); err != nil && filepath.Base(dir) == RunbookDir {
		lines = lfForAll
	}

	changed, ignoreErr := appendOnce(filepath.Join(dir, ignoreFile), "!/lib/", keepLibrary)
	more, err := appendOnce(attributes, whyLF, lines)
	return append(changed, more...), errors.Join(ignoreErr, err)
}

// ProtectCluster is like ProtectRunbooks for the line endings of a cluster, which is given as in Draft. It leaves a directory
// outside the plan's repository alone.
func (d *Directory) ProtectCluster(cluster string) (changed []string, err error) {
	dir := filepath.Join(d.path, cluster)
	inRoot, err := filepath.Rel(d.root, dir)
	if isBuiltIn := !strings.Contains(cluster, "/"); err != nil || isBuiltIn || !filepath.IsLocal(inRoot) {
		return nil, err
	}
	return appendOnce(filepath.Join(dir, attributesFile), whyLF, noConversion)
}

// appendOnce adds lines to a file, which may be missing, unless it has the marker. It returns the file if it has changed it.
func appendOnce(name, marker, lines string) (changed []string, err error) {
	old, err := wholefile.Read(name)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	if strings.Contains(string(old), strings.TrimSpace(marker)) {
		return nil, nil
	}

	if len(old) > 0 {
		lines = "\n" + lines
	}
	file, err := os.OpenFile(name, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o644)
	if err != nil {
		return nil, err
	}
	_, err = file.WriteString(lines)
	return []string{name}, errors.Join(err, file.Close())
}
