package clusterimport

import (
	"fmt"
	"io/fs"
	"path"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/password"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/userdir"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

const maxFileSize = 256 << 10

// file is the result of inspecting a path on a node.
type file struct {
	content  *layout.File // nil: it was not read
	program  bool         // it is an executable binary
	refusal  string       // why it must not be copied
	blanked  bool         // it is a cron file without the entries of other systems
	replaced []int        // the lines that had a secret
	suspect  []int        // the lines that still look secret
}

// status is the parsed output of showStatus.
type status struct {
	mode uint32
	size int64
}

func (s status) isRegular() bool { return s.mode&0o170000 == 0o100000 }

func (n *node) stat(name string) (s status) {
	_, _ = fmt.Sscanf(n.shell.need(showStatus, name).output, "%x %d", &s.mode, &s.size) // zero for a missing file
	return s
}

// isPath reports whether a name from a node is an absolute path, without ".." and control characters.
func isPath(name string) bool {
	return path.IsAbs(name) && name == path.Clean(name) && name == harness.Printable(name) && !strings.ContainsAny(name, "\n\t")
}

// expand returns the paths that match a pattern. A path without wildcards matches itself, even if it does not exist.
func (n *node) expand(pattern string) (names []string) {
	if !strings.ContainsAny(pattern, "*?[") {
		return []string{pattern}
	}
	for _, dir := range n.expand(path.Dir(pattern)) {
		for name := range strings.SplitSeq(n.shell.need(listDir, strings.TrimSuffix(dir, "/")+"/").output, "\n") {
			if matches, _ := path.Match(path.Base(pattern), name); matches && name != "" && name[0] != '.' {
				names = append(names, path.Join(dir, name))
			}
		}
	}
	return names
}

// fetch returns the files that match a pattern and are safe to copy, with their secrets redacted.
func (n *node) fetch(pattern string) (files []layout.File) {
	for _, name := range n.expand(pattern) {
		if _, known := n.files[name]; !known {
			f, why := n.read(name)
			f.refusal = why
			n.files[name] = f
			if why != "" {
				n.note("%s was not copied, because %s", words.Quote(name), why)
			}
		}
		if f := n.files[name].content; f != nil {
			files = append(files, *f)
		}
	}
	return files
}

// read reads a file, or returns why it must not be copied. Missing files, directories and binaries are skipped without a
// reason.
func (n *node) read(name string) (f file, why string) {
	if !isPath(name) {
		return f, "its path is not plain text"
	}
	target := n.shell.need(resolvePath, name).text()
	if !isPath(target) {
		return f, ""
	}
	s := n.stat(target)
	switch {
	case !s.isRegular():
		return f, ""
	case layout.IsHostsOwn(name), layout.IsHostsOwn(target):
		return f, "the drill's hosts have their own " + target
	case userdir.HoldsCredentials(name), userdir.HoldsCredentials(target), keyFile.MatchString(name), keyFile.MatchString(target):
		return f, "it usually contains credentials"
	case s.size > maxFileSize, s.size > 0 && !n.shell.need(countText, target).ok():
		if s.mode&0o111 != 0 {
			return file{program: true}, ""
		}
		return f, "it is not a text file of at most " + words.Bytes(maxFileSize)
	case n.shell.need(countKeys, target).text() != "0":
		return f, "it may contain a key; if the drill needs the file, add a copy without the key"
	}
	a := n.shell.need(readFile, target)
	if !a.ok() || userdir.HasPrivateKey([]byte(a.output)) {
		n.shell.fail(fmt.Errorf("%s changed while it was being read", target))
		return f, ""
	}
	if interpreter, _, _ := strings.Cut(a.output, "\n"); layout.IsPatroniProgram(name) && strings.Contains(interpreter, "python") {
		return file{program: true}, "" // it loads the node's own installation
	}
	return redacted(name, fs.FileMode(s.mode)&0o755|0o600, a.output), ""
}

// redacted returns a file without its secrets.
func redacted(name string, mode fs.FileMode, text string) file {
	r := password.Redact(name, text)
	content := &layout.File{Path: name, Mode: mode, Content: []byte(r.Text)}
	return file{content: content, replaced: r.Replaced, suspect: content.WithoutGenerated(r.Suspect)}
}

var keyFile = lazyregexp.New(`(?i)key(s|.?file)?(\.(txt|b64|hex|bin|asc))?$`)

// inspected returns what is known about a path of the survey, which calls /lib and /bin by their names below /usr.
func (n *node) inspected(name string) file {
	f, isSeen := n.files[name]
	if !isSeen {
		f.refusal = "the import does not read this path"
	}
	if split, ok := n.files[strings.TrimPrefix(name, "/usr")]; ok && f.content == nil && !f.program {
		return split
	}
	return f
}
