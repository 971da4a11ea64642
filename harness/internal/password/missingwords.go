package password

import (
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

// shellErrors match an error of bash and one of dash. Each captures the base name of a file, a line and what the error is about.
var shellErrors = []*lazyregexp.Regexp{
	lazyregexp.New(`(?P<file>[^\s/:]+): line (?P<line>\d+): (?P<subject>.+): [^:]+$`),
	lazyregexp.New(`: (?P<line>\d+): (?:\S*/)?(?P<file>[^\s/:]+): (?:cannot (?:open|create) )?(?P<subject>.+): [^:]+$`),
}

// flagOrLocation matches a flag, a URL and a path, which are more likely to be arguments than words of a password.
var flagOrLocation = lazyregexp.New(`^-|/`)

// maxDoubtfulValues limits the values that each error is compared with.
const maxDoubtfulValues = 1000

// doubtfulValue has the words of a setting that may be a command or a part of its value, as in `NAME=two words`. The text cannot
// tell which. Sourcing the file prints one only if the shell fails to find it, so they are masked from then on.
type doubtfulValue struct {
	file, line string // the base name and the number, as an error has them
	words      []string
	isLearned  bool
}

func (m *Masker) noteDoubtful(file string, line int, words []string) {
	if len(words) > 0 && len(m.doubtful) < maxDoubtfulValues {
		m.doubtful = append(m.doubtful, doubtfulValue{file: path.Base(file), line: strconv.Itoa(line), words: words})
	}
}

// LearnMissing declares that a shell has not found a program, a file or a variable. Its name stays visible like those of KeepWords,
// unless it may be a part of a value.
func (m *Masker) LearnMissing(name string) {
	m.KeepWords(name)
	m.mu.Lock()
	defer m.mu.Unlock()
	m.learnMissingAt("", "", name)
}

// learnFromError passes a shell's error in a line of output to learnMissingAt.
func (m *Masker) learnFromError(line string) {
	if len(m.doubtful) == 0 || !strings.Contains(line, ": ") {
		return
	}
	line = strings.TrimSpace(line)
	isOfVariable := strings.HasSuffix(line, "unbound variable") || strings.HasSuffix(line, "parameter not set")
	for _, pattern := range shellErrors {
		parts := pattern.FindStringSubmatch(line)
		if parts == nil {
			continue
		}
		missing := parts[pattern.SubexpIndex("subject")]
		if isOfVariable { // no expansion changes its name, and the line may have real variables
			m.learnMissingAt("", "", missing)
		} else {
			m.learnMissingAt(parts[pattern.SubexpIndex("file")], parts[pattern.SubexpIndex("line")], missing)
		}
	}
}

// learnMissingAt remembers a missing word and the doubtfulValue that has it. After an expansion, only its place shows which that is.
func (m *Masker) learnMissingAt(file, line, missing string) {
	for i, v := range m.doubtful {
		isAtValue := v.file == file && v.line == line
		if !isAtValue && !slices.Contains(v.words, missing) {
			continue
		}
		m.learnParts(missing)
		if !v.isLearned {
			m.learnParts(slices.DeleteFunc(slices.Clone(v.words), flagOrLocation.MatchString)...)
			m.doubtful[i].isLearned = true
		}
	}
}
