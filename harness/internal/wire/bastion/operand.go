package bastion

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// kind is the location of a copy's source or destination.
type kind int

const (
	stream kind = iota
	here
	onHost
	backup
)

// operand is one end of a copy.
type operand struct {
	kind kind
	host string // set if kind is onHost
	path string // a file's path or a backup's name; "" for a stream
	into bool   // it ends in "/"
}

// operands returns both ends, and whether a directory is copied.
func (c Copy) operands() (from, to operand, tree bool, err error) {
	if from, err = c.parse(c.From); err != nil {
		return from, to, false, err
	}
	if to, err = c.parse(c.To); err != nil {
		return from, to, false, err
	}
	if to.kind == backup {
		if harness.InS3(c.Backups) {
			return from, to, false, hint.Add(errors.New("backups are read-only"), "copy to a host or to a local file")
		}
		to = operand{kind: here, path: c.To, into: strings.HasSuffix(c.To, "/")}
	}
	switch {
	case from.kind == onHost && to.kind == onHost:
		return from, to, false, hint.Add(errors.New("the source and the destination are both on hosts"),
			"firedrill host cp NAME:PATH - | firedrill host cp - NAME:PATH")
	case from.kind != onHost && from.kind != backup && to.kind != onHost:
		return from, to, false, hint.Add(errors.New("neither path is on a host, and the source is not a backup"), "write a path on a host as NAME:PATH")
	}
	name, tree, err := c.source(&from)
	if err != nil {
		return from, to, false, err
	}
	return from, to, tree, to.appendName(name, tree)
}

// source returns the name of what is copied, "" for a stream, and whether it is a directory.
func (c Copy) source(from *operand) (name string, tree bool, err error) {
	switch from.kind {
	case backup:
		return path.Base(from.path), false, nil
	case onHost:
		from.path = path.Clean(from.path)
		return path.Base(path.Join("/", from.path)), c.Tree || from.into, nil
	case stream:
		return "", c.Tree, nil
	}
	info, err := os.Stat(from.path)
	if errors.Is(err, fs.ErrNotExist) {
		return "", false, hint.Add(err, "specify a backup as \"$%s\"/NAME; `firedrill backups` lists the names", BackupsVariable)
	}
	if err != nil {
		return "", false, err
	}
	whole, err := filepath.Abs(from.path)
	return filepath.Base(whole), info.IsDir(), err
}

// appendName appends the source's name to the path, if the operand is a directory to copy into.
func (o *operand) appendName(name string, tree bool) error {
	if o.kind == here && !o.into {
		info, err := os.Stat(o.path)
		o.into = err == nil && info.IsDir()
	}
	if o.kind == stream || !o.into {
		return nil
	}
	if name == "" && !tree {
		return hint.Add(errors.New("cannot copy standard input to a directory"), "add a file name to the destination")
	}
	if o.kind == here {
		o.path = filepath.Join(o.path, name)
	} else {
		o.path = path.Join(o.path, name)
	}
	return nil
}

// parse parses the source or the destination of a copy.
func (c Copy) parse(text string) (operand, error) {
	if text == "" {
		return operand{}, errors.New("a path is empty")
	}
	if text == "-" {
		return operand{kind: stream}, nil
	}
	if harness.InS3(text) {
		return c.kept(text, hint.Add(fmt.Errorf("%s is not where this drill keeps its backups", text), "the backups are at \"$%s\"/NAME", BackupsVariable))
	}
	host, rest, colon := strings.Cut(text, ":")
	switch {
	case !colon || strings.Contains(host, "/"):
		return c.kept(text, nil)
	case !harness.ValidHostName(host):
		return operand{}, hint.Add(fmt.Errorf("%q is not a host name: use lower-case letters, digits and -", host), "write a local file with a colon in its name as ./%s", text)
	case rest == "":
		return operand{}, hint.Add(fmt.Errorf("the path on %s is empty", host), "write a path on a host as NAME:PATH")
	}
	return operand{kind: onHost, host: host, path: rest, into: strings.HasSuffix(rest, "/")}, nil
}

// kept returns a backup operand if text is a path in the backup store. If not, it returns a local file operand, together with
// the error passed as otherwise.
func (c Copy) kept(text string, otherwise error) (operand, error) {
	name, ok := "", false
	if c.Backups != "" {
		name, ok = below(c.Backups, text)
	}
	switch {
	case ok && name == ".":
		return operand{}, hint.Add(fmt.Errorf("%s is the whole backup store", text), "specify one backup; `firedrill backups` lists them")
	case ok:
		return operand{kind: backup, path: name}, nil
	}
	return operand{kind: here, path: text, into: strings.HasSuffix(text, "/")}, otherwise
}

// below returns text relative to the backup store, or "." for the store itself. ok is false if text is outside the store.
func below(backups, text string) (name string, ok bool) {
	if harness.InS3(backups) {
		name, ok = strings.CutPrefix(path.Clean(text), path.Clean(backups))
		if name == "" {
			return ".", ok
		}
		name, slash := strings.CutPrefix(name, "/")
		return name, ok && slash
	}
	text = filepath.Clean(text)
	if resolved(text) == resolved(backups) {
		return ".", true
	}
	// The backup itself may be a link, so that only its directory is resolved.
	name, err := filepath.Rel(resolved(backups), filepath.Join(resolved(filepath.Dir(text)), filepath.Base(text)))
	return filepath.ToSlash(name), err == nil && filepath.IsLocal(name)
}

// resolved returns an absolute path without links, if the file exists.
func resolved(name string) string {
	if whole, err := filepath.Abs(name); err == nil {
		name = whole
	}
	return resolveSymlinks(name)
}
