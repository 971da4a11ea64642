package secretfiles

import (
	"bytes"
	"path/filepath"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/password"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/starter"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/userdir"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

const (
	// PartSize is how many bytes of a file are searched at once. It is the size of the largest file that is imported.
	PartSize = 256 << 10
	// partOverlap is how many bytes two parts share, so that one of them has both a secret and its name.
	partOverlap = 8 << 10
)

// records matches the name of a log or a dump. Searching all of a large one would take minutes.
var records = lazyregexp.New(`\.(log|out|jsonl|ndjson|csv|tsv|sql|dump)([.-][\d-]+)?$`)

// IsRecord reports whether a file is a log or a dump.
func IsRecord(name string) bool { return records.MatchString(name) }

// IsLibrary reports whether a file is other people's code, whose examples would turn ordinary words into secrets. The roles and
// playbooks of a collection may be the user's own, and so may an inventory or a .env file anywhere.
func IsLibrary(name string) bool {
	isIn := func(dirs ...string) bool {
		return slices.ContainsFunc(strings.Split(name, "/"), func(part string) bool { return slices.Contains(dirs, part) })
	}
	isSettings := filepath.Base(name) == ".env" || isIn("inventory", "inventories", "group_vars", "host_vars")
	if isSettings && !isIn("tests") && !strings.HasPrefix(filepath.Ext(name), ".py") {
		return false
	}
	return isIn("node_modules", "site-packages") || (isIn("ansible_collections") && (isIn("tests") || !isIn("roles", "playbooks")))
}

// Learn tells a masker the secrets in the files of these directories, which may overlap.
func Learn(masker *password.Masker, dirs []userdir.Copy) {
	seen := map[string]bool{}
	for _, dir := range dirs {
		for _, f := range dir.Files {
			path := filepath.Join(dir.Dir, f.Name)
			if seen[path] || IsLibrary(f.Name) || !f.Mode.IsRegular() {
				continue
			}
			seen[path] = true
			learnFile(masker, dir, f)
		}
	}
}

// learnFile searches a text file in parts, which limits the memory for matches. An unreadable file reaches no host.
func learnFile(masker *password.Masker, dir userdir.Copy, f userdir.File) {
	text, _ := dir.ReadStart(f.Name, PartSize)
	if f.Size > PartSize && bytes.IndexByte(text, 0) < 0 {
		text, _ = dir.Read(f.Name)
	}
	if len(text) > PartSize && IsRecord(f.Name) {
		text = text[:lineStartNear(text, PartSize)]
	}
	for len(text) > PartSize {
		end := lineStartNear(text, PartSize)
		masker.LearnFile(f.Name, string(text[:end]))
		text = text[lineStartNear(text, end-partOverlap):]
	}
	masker.LearnFile(f.Name, OwnText(string(text)))
}

// loginExample is in the usage of each starter runbook.
const loginExample = "ETCDCTL_USER=NAME:PASSWORD"

// OwnText returns a text without the starters' unedited library and usage example, which have no secrets.
func OwnText(text string) string {
	return strings.ReplaceAll(starter.Outline(text), loginExample, "")
}

// lineStartNear returns the start of the line at an offset, but goes back at most partOverlap bytes.
func lineStartNear(text []byte, offset int) int {
	from := offset - partOverlap
	return from + bytes.LastIndexByte(text[from:offset], '\n') + 1
}
