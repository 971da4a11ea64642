package runbook

import (
	"path"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/starter"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

var (
	// forReaders matches what only points a reader to a document: a Markdown link, a URL, or a comment after a command.
	forReaders = lazyregexp.New(`(?m)\[[^\]\n]*\]\([^)\s]*\)|\bhttps?://[\w./#?=%-]+|[ \t]# [^"'\n]*$`)
	// listedFiles matches a directory with a wildcard or a variable after it. Its groups are the directory's name and that word.
	listedFiles = lazyregexp.New(`([\w.-]+)/([\w.-]*[*?$][^\s;)|]*)`)
	// generatedName matches the files that firedrill generates without the stamp of the starter runbooks.
	generatedName = lazyregexp.New(`(^|/)(facts\.bash|README\.md|firedrill\.schema\.json|\.github/workflows/firedrill[^/]*\.yml)$`)
)

// isSpare reports whether a file is a previous or a proposed version of one that firedrill generates.
func (r *Runbook) isSpare(name string) bool {
	original := r.Files.OriginalOf(name)
	if original == "" {
		return false
	}
	if generatedName.MatchString(original) {
		return true
	}
	text, err := r.Files.ReadStart(original, maxSearched)
	return err == nil && starter.IsGenerated(string(text))
}

// readBy returns those documents and spare versions of files that the code names, or may find without their names.
func readBy(code string, names []string) (read []string) {
	if len(names) == 0 {
		return nil
	}
	code = forReaders.ReplaceAllString(code, "")
	literal := strings.NewReplacer(`\`, "", `"`, "", `'`, "").Replace(code)
	listings := listedFiles.FindAllStringSubmatch(literal, -1)
	var extensions []string
	for _, match := range computedName.FindAllStringSubmatch(code, -1) {
		if match[1] != ".old" && match[1] != ".new" { // runbooks append these to the files of the nodes
			extensions = append(extensions, match[1])
		}
	}

	for _, name := range names {
		isListed, isInNamedDir := false, false
		for entry := name; entry != path.Dir(entry); entry = path.Dir(entry) { // the file, and each directory above it
			dir := path.Base(path.Dir(entry))
			isListed = isListed || slices.ContainsFunc(listings, func(listing []string) bool {
				matches, err := path.Match(listing[2], path.Base(entry))
				return listing[1] == dir && (matches || err != nil || strings.Contains(listing[2], "$"))
			})
			isInNamedDir = isInNamedDir || (dir != "." && strings.Contains(literal, dir))
		}
		mayBeData := path.Ext(name) == ".txt" && (isInNamedDir || anyName.MatchString(code))
		if isListed || mayBeData || slices.Contains(extensions, path.Ext(name)) || strings.Contains(literal, path.Base(name)) {
			read = append(read, name)
		}
	}
	return read
}
