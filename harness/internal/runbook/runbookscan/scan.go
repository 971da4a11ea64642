package runbookscan

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/expand"

	"github.com/etcd-firedrill/firedrill/harness/internal/runbook"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/starter"
	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
	"github.com/etcd-firedrill/firedrill/harness/words"
)

// Result is what was found in a runbook.
type Result struct {
	Risks          []Risk // at most one for each line
	CallsFiredrill bool
	Unchecked      string             // why some or all of the runbook was not read; "": all was
	Files          []shellscan.Script // the runbook, and the files that it sources or starts
}

// Risk is a command that acts outside the drill.
type Risk struct {
	File    string
	Line    int
	Command string // as it is written, so that no value of a variable is shown
	Reason  string // such as "ssh connects to real machines"
}

const (
	maxBytes = 1 << 20 // the most that is read from each file
	maxShown = 100     // characters of a command, before "…"
)

// scanner collects the risks of the commands that its shell reads.
type scanner struct {
	found       Result
	shell       *shellscan.Shell
	environment expand.Environ
}

// File reads the runbook at an absolute path. environment is the caller's, which the runbook inherits.
func File(path string, environment []string) Result {
	s := &scanner{environment: expand.ListEnviron(environment...)}
	s.shell = shellscan.New(filepath.Dir(path), s)
	text, err := s.Read(path)
	if err != nil {
		return Result{Unchecked: err.Error()}
	}
	s.shell.Start(&shellscan.Script{Path: path, Text: text})

	// To be safe, also report the risks in functions that are never seen to be called. Their calls of firedrill count only if
	// the script has a computed command name, which might invoke them.
	calls := s.found.CallsFiredrill
	computed := s.shell.Computed()
	s.shell.Uncalled()
	s.found.CallsFiredrill = calls || (computed && s.found.CallsFiredrill)
	if s.shell.Exhausted() {
		s.found.Unchecked = "it has too many commands to analyze"
	}
	if file := s.firstStarter(); file != nil && len(s.found.Risks) == 0 && !s.found.CallsFiredrill { // the scan has not reached its ssh
		s.record(file, 1, "a starter runbook "+reachesMachines)
	}
	return s.found
}

// firstStarter returns the first file of a starter runbook that has been read, or nil.
func (s *scanner) firstStarter() *shellscan.Script {
	for _, file := range s.found.Files {
		if starter.IsGenerated(file.Text) {
			return &file
		}
	}
	return nil
}

// Read returns the beginning of a text file.
func (s *scanner) Read(path string) (string, error) {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() { // opening a pipe would block
		return "", errors.Join(err, fmt.Errorf("%s is not a file", path))
	}
	file, err := os.Open(path)
	if err != nil {
		return "", err
	}
	defer file.Close()
	text, err := io.ReadAll(io.LimitReader(file, maxBytes+1))
	switch {
	case err != nil:
		return "", err
	case !bytes.HasPrefix(text, []byte("#!")) && bytes.IndexByte(text, 0) >= 0:
		return "", errors.New("it is a compiled program")
	case len(text) > maxBytes:
		s.found.Unchecked = fmt.Sprintf("only the first %d MiB of %s were read", maxBytes>>20, filepath.Base(path))
	}
	plain := strings.ReplaceAll(strings.TrimPrefix(string(text), "\uFEFF"), "\r\n", "\n")
	if !slices.ContainsFunc(s.found.Files, func(f shellscan.Script) bool { return f.Path == path }) {
		s.found.Files = append(s.found.Files, shellscan.Script{Path: path, Text: plain})
	}
	return plain, nil
}

// Read returns the text that File would scan.
func Read(path string) (string, error) { return new(scanner).Read(path) }

// setByDrill matches the variables whose value in a runbook is not the caller's.
var setByDrill = lazyregexp.New(`^(KUBECONFIG$|ETCDCTL_|FIREDRILL_(BASTION|BY|HOSTS|SPARES|BACKUPS|CLUSTER_TOKEN|PEER_URL|CLIENT_URL))`)

// Inherited returns a variable as a drill passes it to the runbook.
func (s *scanner) Inherited(name string) (value string, set bool) {
	if setByDrill.MatchString(name) {
		return shellscan.Unknown, true
	}
	inherited := s.environment.Get(name)
	return inherited.Str, inherited.IsSet() && !strings.HasPrefix(name, "FIREDRILL_") // the drill removes those
}

// Runs checks a command for risks. It does not follow calls of firedrill, whose arguments run on a drill's host.
func (s *scanner) Runs(argv []string) (follow bool) {
	name := filepath.Base(argv[0])
	args := argv[1:]
	if !isFiredrill(name, args) {
		s.checkCommand(argv)
		return programs[name] == ""
	}
	s.found.CallsFiredrill = true
	if len(args) > 2 && args[1] == "cp" && !remotePath.MatchString(shellscan.Last(args)) {
		s.changes("firedrill", shellscan.Last(args))
	}
	return false
}

// isFiredrill reports whether a command runs firedrill. If the name is computed or looks like a release binary, the "host"
// subcommand identifies it.
func isFiredrill(name string, args []string) bool {
	return name == "firedrill" || ((name == shellscan.Unknown || strings.HasPrefix(name, "firedrill-")) && len(args) > 1 && args[0] == "host")
}

// Writes checks a file that the shell itself changes, for example by a redirection.
func (s *scanner) Writes(by, path string) { s.changes(by, path) }

// Skips falls back to a keyword search for a file that cannot be parsed as shell. Even a script with a syntax error is a risk,
// because it runs up to the error.
func (s *scanner) Skips(file *shellscan.Script) {
	if name := shellscan.Interpreter(file.Text); programs[name] != "" { // such as ansible-playbook
		s.record(file, 1, name+" "+programs[name])
	}
	s.search(file)
}

// report records a risk of the current command.
func (s *scanner) report(program, reason string) {
	if file, line := s.shell.Place(program); file != nil {
		s.record(file, line, program+" "+reason)
	}
}

func (s *scanner) record(file *shellscan.Script, line int, reason string) {
	if slices.ContainsFunc(s.found.Risks, func(r Risk) bool { return r.File == file.Path && r.Line == line }) {
		return
	}
	shown := words.Clip(strings.TrimSpace(strings.TrimSuffix(file.Line(line), `\`)), maxShown+1)
	s.found.Risks = append(s.found.Risks, Risk{File: file.Path, Line: line, Command: shown, Reason: reason})
}

// Kind returns "a Markdown runbook" or "a playbook" if the file name or #! line identifies one, and otherwise "".
func Kind(path string) string {
	text, _ := Read(path) // if the file is unreadable, its name may still identify the kind
	kind := runbook.KindOf(path)
	if _, isPage := kind.(*runbook.Page); isPage {
		return "a Markdown runbook"
	}
	if _, isScript := kind.(*runbook.Script); !isScript {
		return "a " + kind.String()
	}
	if shellscan.Interpreter(text) == "ansible-playbook" {
		return "a playbook"
	}
	return ""
}
