package runbook

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
)

// ClusterOnlyKind returns "a Markdown runbook" or "a playbook" for a runbook that runs only in system containers, and otherwise "".
func ClusterOnlyKind(path string) string {
	text, _ := ReadLocal(path) // if the file is unreadable, its name may still identify the kind
	switch KindOf(path).(type) {
	case *Page:
		return "a Markdown runbook"
	case *Script:
		if shellscan.Interpreter(text) != "ansible-playbook" {
			return ""
		}
	}
	return "a playbook"
}

// maxLocalBytes is the most that ReadLocal reads.
const maxLocalBytes = 1 << 20

// ReadLocal returns the beginning of a script on this machine.
func ReadLocal(path string) (string, error) {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() { // opening a pipe would block
		return "", errors.Join(err, fmt.Errorf("%s is not a file", path))
	}
	file, err := os.Open(path)
	if err != nil {
		return "", err
	}
	defer file.Close()

	text, err := io.ReadAll(io.LimitReader(file, maxLocalBytes))
	if !bytes.HasPrefix(text, []byte("#!")) && bytes.IndexByte(text, 0) >= 0 {
		return "", fmt.Errorf("%s is a compiled program", path)
	}
	return string(bytes.ReplaceAll(bytes.TrimPrefix(text, []byte("\uFEFF")), []byte("\r\n"), []byte("\n"))), err
}

// LocalFiles returns a runbook on this machine, and the files that it sources or starts. path is absolute.
func LocalFiles(path string) []shellscan.Script {
	var files localFiles
	if text, err := files.Read(path); err == nil {
		shell := shellscan.New(filepath.Dir(path), &files)
		shell.Start(&shellscan.Script{Path: path, Text: text})
		shell.Uncalled()
	}
	return files
}

// localFiles is a shellscan.Observer that collects the files that a script reads.
type localFiles []shellscan.Script

func (files *localFiles) Read(path string) (string, error) {
	text, err := ReadLocal(path)
	if file := (shellscan.Script{Path: path, Text: text}); err == nil && !slices.Contains(*files, file) {
		*files = append(*files, file)
	}
	return text, err
}

func (*localFiles) Inherited(name string) (string, bool) { return os.LookupEnv(name) }
func (*localFiles) Runs([]string) bool                   { return true }
func (*localFiles) Writes(_, _ string)                   {}
func (*localFiles) Skips(*shellscan.Script)              {}
