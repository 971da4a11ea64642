package runbook

import (
	"path"
	"slices"
	"strings"
	"sync"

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

// mentions are the ways in which the code of one file may refer to documents.
type mentions struct {
	code       string     // without what is meant for readers
	listings   [][]string // the matches of listedFiles
	extensions []string   // of computed names
}

func mentionsIn(code string) mentions {
	m := mentions{code: forReaders.ReplaceAllString(code, "")}
	m.listings = listedFiles.FindAllStringSubmatch(unquoted.Replace(m.code), -1)
	for _, match := range computedName.FindAllStringSubmatch(m.code, -1) {
		if match[1] != ".old" && match[1] != ".new" { // runbooks append these to the files of the nodes
			m.extensions = append(m.extensions, match[1])
		}
	}
	return m
}

// readBy returns those documents and spare versions of files that the code of some files names, or may find without their names.
func (r *Runbook) readBy(files, names []string) (read []string) {
	var texts, extensions []string
	var listings [][]string
	for _, code := range files {
		m := analyzed(r, code, "mentions", func() mentions { return mentionsIn(code) })
		texts = append(texts, m.code)
		listings = append(listings, m.listings...)
		extensions = append(extensions, m.extensions...)
	}
	code := strings.Join(texts, "\n")
	literal := unquoted.Replace(code)
	findsAnyName := sync.OnceValue(func() bool { return anyName.MatchString(code) })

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
		mayBeData := path.Ext(name) == ".txt" && (isInNamedDir || findsAnyName())
		if isListed || mayBeData || slices.Contains(extensions, path.Ext(name)) || strings.Contains(literal, path.Base(name)) {
			read = append(read, name)
		}
	}
	return read
}
