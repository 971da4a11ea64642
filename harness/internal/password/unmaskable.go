package password

import (
	"maps"
	"slices"
	"strings"
)

// noteIfUnmaskable remembers the file of a secret that was just learned, if the secret still shows when it stands alone.
func (m *Masker) noteIfUnmaskable(path, value string) {
	value = strings.TrimSpace(value)
	if !letter.MatchString(value) || value == Redacted || m.replaceSpans(value, nil) != value {
		return
	}
	if m.unmaskable == nil {
		m.unmaskable = map[string]string{}
	}
	if m.unmaskable[value] == "" && len(m.unmaskable) < maxVariables {
		m.unmaskable[value] = path
	}
}

// Unmaskable returns the sorted files that have a secret which is masked only where its context shows that it is one. An empty
// path stands for a command or an option.
//
// Such a secret is a word that occurs in a drill anyway. No rule can hide it: where a runbook prints it, it looks like any other
// use of the word, and masking all uses would give it away, as `chown ***:***` does.
func (m *Masker) Unmaskable() []string {
	m.mu.Lock()
	defer m.mu.Unlock()
	return slices.Compact(slices.Sorted(maps.Values(m.unmaskable)))
}
