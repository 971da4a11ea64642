package manualpage

import (
	"cmp"
	"math"
	"path"
	"slices"
	"strings"
	"unicode"

	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// Match is a section that a search has found.
type Match struct {
	Section
	Excerpt string // the sentence, table row or line of code that fits the query best

	score float64
}

// The ranking is Okapi BM25 with its usual parameters. It also favours headings, and guides over the reference.
const (
	saturation   = 1.2
	lengthWeight = 0.75
	usualLength  = 150 // words in a section
	headingBonus = 1.5
	guideFactor  = 1.25
)

// fillerWords are the words of a question that say nothing about its subject.
const fillerWords = "a an and are can do does for how i in is it my of on or our the to we what when where which why with"

// Search returns the sections that contain a word of the query, the best match first.
func Search(pages []Page, query string) []Match {
	fillers := stems(fillerWords)
	terms := slices.DeleteFunc(stems(query), func(term string) bool { return slices.Contains(fillers, term) })
	sections := index(pages)
	weights := rarities(sections, terms)
	var matches []Match
	for _, s := range sections {
		if score := s.score(weights); score > 0 {
			matches = append(matches, Match{Section: s.Section, Excerpt: s.excerpt(weights), score: score})
		}
	}
	slices.SortStableFunc(matches, func(a, b Match) int { return cmp.Compare(b.score, a.score) })
	return matches
}

// indexedSection has the text of a section without its subsections, and without the targets of its links.
type indexedSection struct {
	Section
	text  string
	stems []string
}

func index(pages []Page) (sections []indexedSection) {
	for _, page := range pages {
		if page.Path == Dir+"/README.md" {
			continue // it only names the other pages
		}
		for _, s := range page.Sections() {
			r := renderer{page: page, source: []byte(page.Markdown[s.start:s.ownEnd]), hidesLinks: true}
			text := r.text(math.MaxInt)
			sections = append(sections, indexedSection{Section: s, text: text, stems: stems(text)})
		}
	}
	return sections
}

type weightedTerm struct {
	stem   string
	weight float64
}

// rarities gives each term a weight, which is higher if fewer sections contain it.
func rarities(sections []indexedSection, terms []string) (weighted []weightedTerm) {
	for _, term := range terms {
		containing := 0.5
		for _, s := range sections {
			containing += min(1, count(s.stems, term))
		}
		weighted = append(weighted, weightedTerm{stem: term, weight: math.Log(float64(len(sections)+1) / containing)})
	}
	return weighted
}

func (s indexedSection) score(terms []weightedTerm) float64 {
	damping := saturation * (1 - lengthWeight + lengthWeight*float64(len(s.stems))/usualLength)
	score := headingBonus * weightIn(stems(s.Heading), terms)
	for _, term := range terms {
		n := count(s.stems, term.stem)
		score += term.weight * n * (saturation + 1) / (n + damping)
	}
	if path.Dir(s.Page.Path) == Dir {
		score *= guideFactor
	}
	return score * weightIn(s.stems, terms) // favours a section that has all terms
}

// columnGap separates the cells of a table row, or a line of code from its comment.
var columnGap = lazyregexp.New(`  +(# )?`)

func (s indexedSection) excerpt(terms []weightedTerm) string {
	_, body, _ := strings.Cut(s.text, "\n")
	sentences := strings.Split(strings.ReplaceAll(strings.TrimSpace(body), ". ", ".\n"), "\n")
	best := slices.MaxFunc(sentences, func(a, b string) int {
		return cmp.Compare(weightIn(stems(a), terms), weightIn(stems(b), terms))
	})
	return columnGap.ReplaceAllString(strings.TrimPrefix(strings.TrimSpace(best), "- "), " – ")
}

// Text returns the command that opens the match, and the first two lines of its excerpt.
func (m Match) Text(width int) string {
	const indent, ellipsis = "    ", " …"
	lines := slices.Collect(strings.Lines(wrap(m.Excerpt, width-len(indent+ellipsis))))
	if len(lines) > 2 {
		lines = []string{lines[0], strings.TrimSpace(lines[1]) + ellipsis}
	}
	return "firedrill help " + m.Topic() + "\n" + hang(indent, strings.Join(lines, ""))
}

// weightIn returns the total weight of the terms that occur among the words.
func weightIn(words []string, terms []weightedTerm) (total float64) {
	for _, term := range terms {
		total += term.weight * min(1, count(words, term.stem))
	}
	return total
}

// count returns how many words match a term. A term of four letters or more may be an abbreviation, such as "cert".
func count(words []string, term string) (n float64) {
	for _, word := range words {
		if word == term || (len(term) >= 4 && strings.HasPrefix(word, term)) {
			n++
		}
	}
	return n
}

// stems returns the words of a text in lower case, and without the common English endings.
func stems(text string) []string {
	words := strings.FieldsFunc(strings.ToLower(text), func(c rune) bool { return !unicode.IsLetter(c) && !unicode.IsDigit(c) })
	for i := range words {
		for _, ending := range []string{"s", "ing", "ed", "e"} {
			if stem := strings.TrimSuffix(words[i], ending); len(stem) >= 3 {
				words[i] = stem
			}
		}
		if strings.HasSuffix(words[i], "ss") {
			words[i] = strings.TrimSuffix(words[i], "s") // "addresses" must match "address", which has lost an s above
		}
	}
	return words
}
