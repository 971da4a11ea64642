package manualpage

import (
	"io/fs"
	"path"
	"strings"
)

// Dir is the manual's directory in the repository.
const Dir = "cmd/firedrill/manual"

// Page is one Markdown file.
type Page struct {
	Path     string // from the root of the repository
	Markdown string
}

// Read returns the pages in the directory "manual" of files.
func Read(files fs.FS) ([]Page, error) {
	var pages []Page
	err := fs.WalkDir(files, path.Base(Dir), func(name string, _ fs.DirEntry, err error) error {
		if err != nil || path.Ext(name) != ".md" {
			return err
		}
		markdown, err := fs.ReadFile(files, name)
		pages = append(pages, Page{Path: path.Join(path.Dir(Dir), name), Markdown: string(markdown)})
		return err
	})
	return pages, err
}

// Topic returns the name by which `firedrill help` prints the page, or "" for a file outside the manual.
func (p Page) Topic() string {
	name, isMarkdown := strings.CutSuffix(path.Base(p.Path), ".md")
	switch {
	case !isMarkdown || !strings.HasPrefix(p.Path, Dir+"/"):
		return ""
	case name == "README":
		return path.Base(path.Dir(p.Path))
	}
	return strings.TrimLeft(name, "0123456789-")
}

// Resolve returns the file and the anchor of a link on the page. The file is "" for a URL.
func (p Page) Resolve(link string) (file, anchor string) {
	file, anchor, _ = strings.Cut(link, "#")
	switch {
	case strings.Contains(file, ":"):
		return "", anchor
	case file == "":
		return p.Path, anchor
	}
	return path.Join(path.Dir(p.Path), file), anchor
}
