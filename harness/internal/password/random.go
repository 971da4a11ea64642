package password

import "github.com/etcd-firedrill/firedrill/harness/lazyregexp"

var (
	// run matches a UUID, or a sequence of letters and digits that is long enough to test for randomness.
	run = lazyregexp.New(`[[:xdigit:]]{8}(-[[:xdigit:]]{4}){3}-[[:xdigit:]]{12}|[[:alnum:]]{8,}`)
	// syllable matches a word of a name in camel case, an abbreviation or a number.
	syllable    = lazyregexp.New(`[A-Z]?[a-z]+|[A-Z]+|\d+`)
	hexadecimal = lazyregexp.New(`^[[:xdigit:]-]{12,}$`)
	inBase32    = lazyregexp.New(`^[A-Z2-7]{20,}$`)
	asciiLetter = lazyregexp.New(`[[:alpha:]]`)
	consonants  = lazyregexp.New(`[b-df-hj-np-tv-xz]{5}|[B-DF-HJ-NP-TV-XZ]{5}`)
)

// isRandom reports whether a run of characters looks randomly generated. Names switch between lowercase, uppercase and digits
// about every five characters, and random text about every two. Runs are too short to tell apart by entropy.
func isRandom(run string) bool {
	syllables := len(syllable.FindAllString(run, -1))
	switch {
	case hexadecimal.MatchString(run):
		return asciiLetter.MatchString(run)
	case len(run) < 16:
		return syllables >= 4 && len(run) <= 3*syllables
	}
	return 2*len(run) <= 7*syllables || consonants.MatchString(run) || inBase32.MatchString(run)
}

// randomLength returns the number of characters in the random runs of a text.
func randomLength(text string) (n int) {
	for _, r := range run.FindAllString(text, -1) {
		if isRandom(r) {
			n += len(r)
		}
	}
	return n
}

// isLongRandom reports whether a text has more random characters than the suffix of a generated name.
func isLongRandom(text string) bool { return randomLength(text) >= 14 }
