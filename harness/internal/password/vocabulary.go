package password

import (
	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/withhold"
	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

var (
	// absolutePath captures a path in a message, and its first directory.
	absolutePath = lazyregexp.New(`(?:^|[\s'"‘])(/([a-z]{3,})/[\w./@-]+)`)
	// snapshotOrUnit matches the name of a snapshot or of a systemd unit.
	snapshotOrUnit = lazyregexp.New(`[\w@.-]+\.(?:db|service|socket|timer|target|mount)\b[\w.]*`)
)

// vocabulary returns the words that may stay where an output may have a value. They are the usual words of messages, the words of
// the user's commands, and the variables, paths and servers in the user's files.
func (m *Masker) vocabulary() *withhold.Filter {
	if m.words == nil {
		m.words = withhold.New()
	}
	return m.words
}

// keepVocabulary masks all other words, except for the files and units that a check may look for in an error.
func (m *Masker) keepVocabulary(text string) string {
	text = m.replaceSpans(text, nil) // a known password may consist of several words
	words := m.vocabulary()
	for _, path := range absolutePath.FindAllStringSubmatch(text, -1) {
		if words.Mask(path[2], mask) != mask { // a line of base64 may begin with a slash too
			words.Learn(path[1])
		}
	}
	words.Learn(snapshotOrUnit.FindAllString(text, -1)...)
	return words.Mask(text, mask)
}

// KeepWords declares texts that results show anyway, and that checks look for in output. Their words stay visible after a shell
// has printed a value.
func (m *Masker) KeepWords(texts ...string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.vocabulary().Learn(texts...)
}
