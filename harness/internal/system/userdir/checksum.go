package userdir

import (
	"crypto/sha256"
	"fmt"
	"strconv"

	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// Sum describes a file by what Git keeps: its name, its content and whether it is executable. So two checkouts of one commit have
// the same sums.
type Sum struct {
	Name    string
	Link    string // as in File
	Content string // changes with the content, the link or the permission to execute
}

// Sums describe files, in the order of a Copy.
type Sums []Sum

// Sums describes the chosen files.
func (c Copy) Sums(chosen func(name string) bool) (sums Sums, err error) {
	for _, f := range c.Files {
		isDirectory := f.Mode.IsDir() && f.Link == ""
		if isDirectory || temporaryFile.MatchString(f.Name) || !chosen(f.Name) {
			continue
		}
		if f.Link != "" {
			sums = append(sums, Sum{Name: f.Name, Link: f.Link, Content: strconv.Quote(f.Link)})
			continue
		}
		content, err := c.Read(f.Name)
		if err != nil {
			return nil, err
		}
		sums = append(sums, Sum{Name: f.Name, Content: fmt.Sprintf("%t %x", f.Mode&0o100 != 0, sha256.Sum256(content))})
	}
	return sums, nil
}

// Names returns the names of the files, without the directories and the links to them.
func (s Sums) Names() (names []string) {
	for _, f := range s {
		if f.Link == "" && f.Content != "" {
			names = append(names, f.Name)
		}
	}
	return names
}

// Contents returns the Content of each file, by its name.
func (s Sums) Contents() map[string]string {
	contents := map[string]string{}
	for _, f := range s {
		contents[f.Name] = f.Content
	}
	return contents
}

// Total returns one SHA-256 of all files, in hex.
func (s Sums) Total() string {
	total := sha256.New()
	for _, f := range s {
		fmt.Fprintf(total, "%q %s\n", f.Name, f.Content)
	}
	return fmt.Sprintf("%x", total.Sum(nil))
}

// temporaryFile matches the files that editors, Python, Ansible and macOS leave in a directory.
var temporaryFile = lazyregexp.New(`(~|\.sw[op]|\.retry)$|(^|/)(\.DS_Store$|__pycache__/)`)
