package password

import (
	"path"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

// errorsInFile capture the base name of a sourced file and the subject of an error in it, as bash and dash print them.
var errorsInFile = []*lazyregexp.Regexp{
	lazyregexp.New(`([^\s/:]+): line \d+: (.+): [^:]+$`),
	lazyregexp.New(`: \d+: (?:\S*/)?([^\s/:]+): (.+): [^:]+$`),
}

// maxDoubtfulValues limits the values that each error is compared with.
const maxDoubtfulValues = 1000

// doubtfulValue has the words of a setting that may be a command or a part of its value, as in `NAME=two words`. The text cannot
// tell which. They appear only if the shell fails to find them, so they are masked from then on.
type doubtfulValue struct {
	file  string // its base name
	words []string
}

func (m *Masker) noteDoubtful(file string, words []string) {
	if len(words) > 0 && len(m.doubtful) < maxDoubtfulValues {
		m.doubtful = append(m.doubtful, doubtfulValue{file: path.Base(file), words: words})
	}
}

// LearnMissing declares that a shell has not found a program, a file or a variable. Its name stays visible like those of KeepWords,
// unless it may be a part of a value.
func (m *Masker) LearnMissing(name string) {
	m.KeepWords(name)
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, v := range m.doubtful {
		if slices.Contains(v.words, name) {
			m.learnParts(v.words...)
		}
	}
}

// learnFromError remembers the words of a doubtfulValue that a line of output reports as missing.
func (m *Masker) learnFromError(line string) {
	if len(m.doubtful) == 0 || !strings.Contains(line, ": ") {
		return
	}
	for _, pattern := range errorsInFile {
		parts := pattern.FindStringSubmatch(strings.TrimSpace(line))
		if parts == nil {
			continue
		}
		file, subject := parts[1], parts[2]
		beginsSubject := func(word string) bool { return strings.HasPrefix(subject, word) } // an expansion may follow
		for _, v := range m.doubtful {
			if v.file == file && slices.ContainsFunc(v.words, beginsSubject) {
				m.learnParts(subject)
				m.learnParts(v.words...)
			}
		}
	}
}
