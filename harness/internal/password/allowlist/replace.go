package allowlist

import "strings"

// Replace returns a text with a placeholder for each run of words that are secret. Words end where they do for a List.
func Replace(text, placeholder string, isSecret func(word string) bool) string {
	var out strings.Builder
	end := 0
	followsSecret := false
	for word := range strings.FieldsFuncSeq(text, isSeparator) {
		begin := end + strings.Index(text[end:], word)
		between := text[end:begin]
		end = begin + len(word)

		switch {
		case !isSecret(word):
			out.WriteString(between + word)
			followsSecret = false
		case !followsSecret || strings.Contains(between, "\n"):
			out.WriteString(between + placeholder)
			followsSecret = true
		}
	}
	return out.String() + text[end:]
}
