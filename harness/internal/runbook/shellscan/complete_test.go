package shellscan

import (
	"testing"

	. "github.com/onsi/gomega"
)

func TestCommandIsIncompleteUntilItsDocumentsEnd(t *testing.T) {
	for text, want := range map[string]bool{
		"cat <<EOF":                          true,
		"cat <<EOF\n":                        true,
		"cat <<'EOF' | sudo tee /a\n$ ls\n":  true,
		"cat <<-EOF\n\tone\n":                true,
		"cat <<EOF\none\n EOF\n":             true,
		"cat <<A <<B\none\nA\ntwo\n":         true,
		"x=$(cat <<EOF\none\n":               true,
		"if true; then cat <<EOF\none\nfi\n": true,
		"ls \\\n":                            true,
		"cat <<EOF\nEOF\n":                   false,
		"cat <<'EOF'\nEOF\n":                 false,
		"cat <<EOF\none\nEOF":                false,
		"cat <<-EOF\n\tone\n\tEOF\n":         false,
		"cat <<A <<B\none\nA\ntwo\nB\n":      false,
		"x=`cat <<EOF\none\n`\n":             false,
		"cat <<<EOF\n":                       false,
		"echo $((1<<2))\n":                   false,
	} {
		if got := Incomplete(text); got != want {
			t.Errorf("Incomplete(%q) = %v, want %v", text, got, want)
		}
	}
}

func TestStatementsEndWithAnErrorForAnOpenDocument(t *testing.T) {
	var last error
	for _, err := range Statements("ls\ncat <<'END'; ls\none\n") {
		last = err
	}
	NewWithT(t).Expect(last).To(MatchError("2:5: unclosed here-document `END`"))
}
