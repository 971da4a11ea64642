package runbook

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/calls"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/shellscan"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook/starter"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// Script is the Kind of a runbook that is a program, in any language.
type Script struct {
	Argv []string // the command that runs it, without the user's arguments
}

func (*Script) String() string { return "script" }

func (s *Script) read(r *Runbook, _ *layout.Cluster) (err error) {
	if err := r.refusePageOptions(); err != nil {
		return err
	}
	if slices.Contains(otherDocuments, strings.ToLower(path.Ext(r.Name))) && !strings.HasPrefix(r.Source, "#!") {
		return hint.Add(fmt.Errorf("%s is in an unsupported document format: only Markdown is supported", r.Name),
			"convert it to a .md file, for example with pandoc")
	}
	if s.Argv, err = commandOf(r.Name, r.Source); err != nil {
		return err
	}
	s.Argv[len(s.Argv)-1] = r.command()
	return nil
}

// otherDocuments are the extensions of unsupported document formats. They are rejected, because bash would otherwise run their
// prose.
var otherDocuments = strings.Fields(".adoc .asciidoc .docx .htm .html .ipynb .mdown .mkd .odt .org .pdf .rst .rtf .textile .wiki")

func (*Script) code(source string) string {
	return comments.ReplaceAllString(shellscan.WithoutComments(starter.Outline(source)), "") // the script may be in another language
}

func (*Script) usesAnsible(source string) bool { return strings.Contains(source, "ansible") }

func (s *Script) calls(start calls.Start, c *layout.Cluster) calls.Found {
	return calls.OfScript(start, c, s.Argv[0])
}

func (*Script) preview(r *Runbook) Preview {
	return Preview{Runs: "a script on " + machineName(r.Options.On)}
}

// RunsBy reports whether the script's interpreter has one of these names.
func (s *Script) RunsBy(names ...string) bool {
	interpreter := strings.Fields(strings.Join(s.Argv[:len(s.Argv)-1], " "))
	return slices.ContainsFunc(interpreter, func(word string) bool { return slices.Contains(names, path.Base(word)) })
}

// commandOf returns the command that runs a script, as the kernel reads its first line. Without "#!" bash runs it.
func commandOf(name, source string) ([]string, error) {
	first, _, _ := strings.Cut(source, "\n")
	line, named := strings.CutPrefix(strings.TrimPrefix(first, "\uFEFF"), "#!")
	interpreter := strings.Fields(line)
	switch {
	case strings.HasPrefix(first, "\x7fELF"):
		return []string{"./" + name}, nil
	case strings.HasSuffix(first, "\r") && (named || path.Ext(name) != ".py"):
		return nil, hint.Add(fmt.Errorf("%s:1: the line ends in CRLF, so the script would not run on Linux", name), "convert it with: dos2unix %s", words.Quote(name))
	case named && len(interpreter) > 1:
		return []string{interpreter[0], strings.Join(interpreter[1:], " "), "./" + name}, nil
	case named && len(interpreter) == 1:
		return []string{interpreter[0], "./" + name}, nil
	case path.Ext(name) == ".py":
		return []string{"python3", "./" + name}, nil
	}
	return []string{"/bin/bash", "./" + name}, nil
}
