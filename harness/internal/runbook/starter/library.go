package starter

import (
	"fmt"
	"io/fs"
	"path"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

const (
	libraryDir = "lib"
	loaderFile = libraryDir + "/load.bash"
)

// sources are the scripts and the library, by their paths from the scripts' directory.
type sources map[string]string

func readSources(templates fs.FS) (sources, error) {
	const dir = "starter"
	all := sources{}
	err := fs.WalkDir(templates, dir, func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		content, err := fs.ReadFile(templates, name)
		all[strings.TrimPrefix(name, dir+"/")] = string(content)
		return err
	})
	return all, err
}

// readSourcesFor returns the files that a cluster needs.
func readSourcesFor(templates fs.FS, c *layout.Cluster) (sources, error) {
	all, err := readSources(templates)
	if len(c.Patronis()) == 0 {
		all.removePatroni()
	}
	return all, err
}

// stamped returns a file as users get it.
func (s sources) stamped(name string) string { return withStamp(name, s[name]) }

// sharedVariables begins each file of the library, for users who run ShellCheck on their repository.
const sharedVariables = "# shellcheck disable=SC2034,SC2154 # the files of the library share their variables\n"

// library returns the files of the library as users get them.
func (s sources) library() map[string]string {
	files := map[string]string{}
	for name := range s {
		if isWithin(name, libraryDir) {
			files[name] = withStamp(name, sharedVariables+s[name])
		}
	}
	return files
}

var (
	// includeLine captures the indentation, the command, the directory and the file of a line that reads the library or the facts.
	includeLine  = lazyregexp.New(`^(\s*)(source|cat) "(\$library|\$\(dirname .*\))/([\w./-]+)"\s*(?:#.*\s*)?$`)
	loaderLine   = lazyregexp.New(`(?m)^\s*(source|\.) .*\blib/load\.bash`)
	mainFunction = lazyregexp.New(`(?s)\nmain\(\) \{\n.*?\n\}\n`)
	// libraryLine matches the lines that have no meaning in a self-contained script.
	libraryLine = lazyregexp.New(`^(library=|\s*# shellcheck source|# shellcheck disable=SC2034,SC2154)`)
)

// isPlainLine reports whether a line can match none of includeLine, loaderLine and libraryLine. It is much faster than they are.
func isPlainLine(line string) bool {
	return !strings.Contains(line, "lib") && !strings.Contains(line, "dirname") && !strings.Contains(line, "shellcheck")
}

// selfContained returns a script that needs no other file. The steps and the settings come before the library.
func (s sources) selfContained(name, settings string) (string, error) {
	loaded, err := s.inline(loaderFile, settings+settingsEnd+"\n")
	if err != nil {
		return "", err
	}
	_, loaded, _ = strings.Cut(loaded, "\n\n") // the first comment is about the directory
	_, library, _ := strings.Cut(loaded, settingsEnd+"\n")

	steps := mainFunction.FindString(s[name])
	var script strings.Builder
	for line := range strings.Lines(strings.Replace(s[name], steps, "", 1)) {
		switch {
		case isPlainLine(line):
			script.WriteString(line)
		case loaderLine.MatchString(line):
			script.WriteString(steps + "\n" + loaded + libraryEnd + checksumOf(library) + "\n")
		case !libraryLine.MatchString(line):
			script.WriteString(line)
		}
	}
	return withStamp(name, script.String()), nil
}

// inline returns a file in which each line that reads another file is replaced by that file's text.
func (s sources) inline(name, settings string) (string, error) {
	if name == factsFile {
		return settings, nil
	}
	source, exists := s[name]
	if !exists {
		return "", fmt.Errorf("read the starter runbooks' file %s: %w", name, fs.ErrNotExist)
	}

	var text strings.Builder
	for line := range strings.Lines(source) {
		if isPlainLine(line) {
			text.WriteString(line)
			continue
		}
		if libraryLine.MatchString(line) {
			continue
		}
		match := includeLine.FindStringSubmatch(line)
		if match == nil {
			text.WriteString(line)
			continue
		}

		file := match[4]
		if match[3] == "$library" {
			file = path.Join(libraryDir, file)
		}
		included, err := s.inline(path.Clean(file), settings)
		if err != nil {
			return "", err
		}
		if match[2] == "cat" {
			included = match[1] + "cat <<'END_OF_FILE'\n" + included + "END_OF_FILE"
		}
		text.WriteString(included + "\n")
	}
	return text.String(), nil
}
