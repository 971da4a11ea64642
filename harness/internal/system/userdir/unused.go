package userdir

import (
	"os"
	"path/filepath"

	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

var (
	documentName = lazyregexp.New(`(?i)\.(md|mdx|markdown|rst|adoc|txt|pdf|docx?|odt|xlsx|pptx|png|jpe?g|gif|svg|webp|drawio)$|` +
		`(^|/)(README|LICEN[CS]E|NOTICE|CHANGELOG|CODEOWNERS|TODO|\.gitignore|\.gitattributes)$`)
	// spareSuffix matches what `firedrill runbook update` appends to the name of a previous or a proposed version of a file.
	spareSuffix = lazyregexp.New(`\.(old|new)(\.\d+)?$`)
)

// IsDocument reports whether a file has the name of a text or a picture for people, or of a list for Git.
func IsDocument(name string) bool { return documentName.MatchString(name) }

// OriginalOf returns FILE for a name such as FILE.old, or "" if there is no such file. It need not be part of the copy.
func (c Copy) OriginalOf(name string) string {
	original := spareSuffix.ReplaceAllString(name, "")
	if original == name {
		return ""
	}
	if info, err := os.Stat(filepath.Join(c.Dir, original)); err != nil || info.IsDir() {
		return ""
	}
	return original
}
