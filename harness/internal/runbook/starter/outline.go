package starter

import (
	"cmp"
	"path"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// libraryEnd begins the line that follows the library in a self-contained script. The library starts after settingsEnd.
const libraryEnd = "# END OF THE LIBRARY. Checksum: "

var functionStart = lazyregexp.New(`^(\w+)\(\) `)

// effects has what the library's functions do with the user's own code.
var effects = map[string]string{
	"on":         `ssh "$1" sudo "${@:2}"`,
	"run_script": `main "$@"; stop_clients() { :; }; stop_clients; start_clients() { :; }; start_clients`,
}

// Outline returns a file as a static analysis should see it: the functions of the library are empty, unless the user has edited
// it. All other text stays, and so do the numbers of the lines.
//
// The library has code for every kind of cluster, and calls its functions by computed names. An analysis would conclude that it
// needs programs which it never runs, and that it may start any other runbook.
func Outline(text string) string {
	switch s := stampOf(text); {
	case s.checksum == "":
		return text
	case isWithin(s.name, libraryDir) && isUnedited(text):
		return outlineOf(text)
	}

	head, rest, _ := strings.Cut(text, settingsEnd+"\n")
	library, tail, found := strings.Cut(rest, libraryEnd)
	if !found || !strings.HasPrefix(tail, checksumOf(library)) {
		return text
	}
	return head + settingsEnd + "\n" + outlineOf(library) + libraryEnd + tail
}

func outlineOf(library string) string {
	var outline strings.Builder
	for line := range strings.Lines(library) {
		switch function := functionStart.FindStringSubmatch(line); {
		case function != nil:
			outline.WriteString(function[0] + "{ " + cmp.Or(effects[function[1]], ":") + "; }\n")
		case strings.HasPrefix(line, "library="): // a pattern after BASH_SOURCE would count as the computed name of a runbook
			outline.WriteString(`library=$(dirname "$BASH_SOURCE")` + "\n")
		case strings.HasPrefix(line, "source "):
			outline.WriteString(line)
		default:
			outline.WriteString("\n")
		}
	}
	return outline.String()
}

// WithoutFacts returns a file without its generated facts, unless the user has edited them.
func WithoutFacts(text string) string {
	if block, isEdited := blockIn(text); !isEdited {
		return strings.Replace(text, block, "", 1)
	}
	return text
}

// FactsFileOf returns the path of the file with a script's settings and hooks, or "" if it has no such file.
func FactsFileOf(name, script string) string {
	if !IsGenerated(script) || !loaderLine.MatchString(script) {
		return ""
	}
	return path.Join(path.Dir(name), factsFile)
}
