package clusterimport

import (
	"bytes"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/pmezard/go-difflib/difflib"

	"github.com/etcd-firedrill/firedrill/harness/internal/password"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

const (
	byteOrderMark = "\ufeff"
	maxShownLines = 20
	maxShownWidth = 400
)

func splitLines(content []byte) []string { return strings.Split(string(content), "\n") }

// linePair has the directory's and the node's version of a file. Lines that differ only in a redacted value count as equal.
type linePair struct {
	ours     []string // the directory's lines, with the node's spelling of such lines
	theirs   []string
	merged   []string // the node's lines, with the directory's spelling of such lines
	redacted []int    // the numbers of such lines in theirs
}

func alignLines(ours, theirs []byte) linePair {
	if !bytes.Contains(theirs, []byte("\r\n")) { // Git or an editor may have converted the copy
		ours = bytes.ReplaceAll(ours, []byte("\r\n"), []byte("\n"))
	}
	if !bytes.HasPrefix(theirs, []byte(byteOrderMark)) {
		ours = bytes.TrimPrefix(ours, []byte(byteOrderMark))
	}

	p := linePair{ours: splitLines(ours), theirs: splitLines(theirs), merged: splitLines(theirs)}
	var ourChanges, theirChanges []int
	for _, block := range changedBlocks(p.ours, p.theirs) {
		for i := block.I1; i < block.I2; i++ {
			ourChanges = append(ourChanges, i)
		}
		for j := block.J1; j < block.J2; j++ {
			theirChanges = append(theirChanges, j)
		}
	}
	for _, i := range ourChanges {
		at := slices.IndexFunc(theirChanges, func(j int) bool {
			return isRedactionOf(p.ours[i], p.theirs[j]) || isRedactionOf(p.theirs[j], p.ours[i])
		})
		if at < 0 {
			continue
		}
		j := theirChanges[at]
		theirChanges = slices.Delete(theirChanges, at, at+1)
		p.merged[j] = p.ours[i]
		p.ours[i] = p.theirs[j]
		p.redacted = append(p.redacted, j+1)
	}
	return p
}

// changedBlocks returns the ranges of lines that differ: I1 to I2 in a, and J1 to J2 in b.
func changedBlocks(a, b []string) []difflib.OpCode {
	return slices.DeleteFunc(difflib.NewMatcher(a, b).GetOpCodes(), func(block difflib.OpCode) bool { return block.Tag == 'e' })
}

// redactedValue turns the placeholder into a pattern for a quoted text or one word, so that it cannot hide an added flag.
var redactedValue = strings.NewReplacer(`"`+password.Redacted+`"`, `"[^"]*"`, `'`+password.Redacted+`'`, `'[^']*'`,
	password.Redacted, `(?:"[^"]*"|'[^']*'|\S+)`)

// isRedactionOf reports whether a line results from replacing values in the original.
func isRedactionOf(line, original string) bool {
	if start, _, isRedacted := strings.Cut(line, password.Redacted); !isRedacted || !strings.HasPrefix(original, start) {
		return false
	}
	matches, _ := regexp.MatchString("^"+redactedValue.Replace(regexp.QuoteMeta(line))+"$", original) // invalid UTF-8 matches nothing
	return matches
}

// isSame reports whether the versions are equal, apart from what varies between two readings of an unchanged etcd.
func (p linePair) isSame(name string, isBlanked bool) bool {
	switch {
	case isBlanked: // the entries of other systems move the lines
		blank := []string{""}
		return slices.Equal(without(p.ours, blank), without(p.theirs, blank))
	case name == runScript: // earlier releases did not sort the volumes
		return slices.Equal(items(p.ours...), items(p.theirs...))
	}
	return slices.Equal(p.ours, p.theirs)
}

// origin says which side has changed since a recorded version.
func (p linePair) origin(before fingerprint) origin {
	if before.Sum == "" {
		return byUnknown
	}
	nodeMatches := before.matches(p.theirs, p.ours) || (before.Accepted && before.hasSum(p.theirs))
	o := originOf(before.matches(p.ours, p.theirs), nodeMatches)
	if o == byBoth && (before.hasSum(p.ours) || before.hasSum(p.theirs)) {
		return byUnknown // either side may have changed a skipped line
	}
	return o
}

// newLinesAmong returns the numbers of those of the node's lines that the directory lacks.
func (p linePair) newLinesAmong(numbers []int) []int {
	return slices.DeleteFunc(slices.Clone(numbers), func(n int) bool { return n <= len(p.theirs) && slices.Contains(p.ours, p.theirs[n-1]) })
}

// changes returns the differing lines, with - for the directory and + for the node. It hides each block that may contain a secret.
// suspect are such lines on the node, and skipped those of the recorded version.
func (p linePair) changes(name string, suspect, skipped []int) (lines []string) {
	copied := password.Redact(name, strings.Join(p.ours, "\n"))
	ours := strings.Split(copied.Text, "\n")
	ourSecrets := slices.Concat(copied.Suspect, skipped)
	theirSecrets := slices.Concat(suspect, p.redacted)
	for i, line := range ours {
		if slices.ContainsFunc(p.redacted, func(n int) bool { return p.theirs[n-1] == line }) {
			ourSecrets = append(ourSecrets, i+1)
		}
	}

	for _, block := range changedBlocks(ours, p.theirs) {
		removed := ours[block.I1:block.I2]
		added := p.theirs[block.J1:block.J2]
		revealsValue := len(added) > 0 && countRedacted(removed) != countRedacted(added)
		if revealsValue || hasLineIn(ourSecrets, block.I1, block.I2) || hasLineIn(theirSecrets, block.J1, block.J2) {
			lines = append(lines, fmt.Sprintf("  the change at line %d is not shown, because it may contain a secret", block.J1+1))
			continue
		}
		for _, line := range removed {
			lines = append(lines, "- "+words.Clip(line, maxShownWidth))
		}
		for _, line := range added {
			lines = append(lines, "+ "+words.Clip(line, maxShownWidth))
		}
	}
	if more := len(lines) - maxShownLines; more > 0 {
		lines = append(lines[:maxShownLines], "  and "+words.Count(more, "more line"))
	}
	return lines
}

func countRedacted(lines []string) int {
	return strings.Count(strings.Join(lines, "\n"), password.Redacted)
}

// hasLineIn reports whether a line number, which starts at 1, lies in a range of indexes.
func hasLineIn(numbers []int, from, to int) bool {
	return slices.ContainsFunc(numbers, func(n int) bool { return n > from && n <= to })
}
