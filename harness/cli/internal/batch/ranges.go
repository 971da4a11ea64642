package batch

import (
	"cmp"
	"slices"
	"strings"

	"github.com/dustin/go-humanize"

	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// number matches a count or a size between its delimiters. It matches no part of a host name, a version or an address.
var number = lazyregexp.New(`( )(\d+(?:\.\d)? [KMG]iB|\d+)([ )]|, |$)`)

// withoutNumbers returns the same string for texts that differ only in their numbers.
func withoutNumbers(text string) string { return number.ReplaceAllString(text, "${1}0${3}") }

// withRanges merges texts that differ only in their numbers, as in "a database of 1.2 MiB to 1.5 MiB".
func withRanges(texts []string) string {
	var merged strings.Builder
	copied := 0
	for i, match := range number.FindAllStringSubmatchIndex(texts[0], -1) {
		var values []string
		for _, text := range texts {
			values = append(values, number.FindAllStringSubmatch(text, -1)[i][2])
		}
		slices.SortFunc(values, func(x, y string) int { return cmp.Compare(valueOf(x), valueOf(y)) })

		merged.WriteString(texts[0][copied:match[4]] + values[0])
		if highest := values[len(values)-1]; highest != values[0] {
			merged.WriteString(" to " + highest)
		}
		copied = match[5]
	}
	return merged.String() + texts[0][copied:]
}

func valueOf(text string) uint64 {
	value, _ := humanize.ParseBytes(text) // it also accepts a plain count
	return value
}
