package password

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// candidate is a value that a rule has matched. If the rule has no kind, its name decides whether it is a secret.
type candidate struct {
	span             // for a word, only the start is known
	name      string // "" if the rule has a kind
	nameStart int
}

// candidates are the matches of all rules in a text.
type candidates struct{ words, enclosed, settings []candidate }

func (f file) findCandidates() candidates {
	all := candidates{words: f.match(rules...), enclosed: f.match(enclosed...), settings: f.match(settings...)}
	if f.language == data {
		lines := slices.DeleteFunc(f.match(lineSetting, flowSetting), func(c candidate) bool { return hasCommand.MatchString(f.value(c.span)) })
		all.settings = slices.Concat(all.settings, lines, f.valuesBelowKeys())
	}
	return all
}

func (f file) match(rules ...rule) (found []candidate) {
	for _, r := range rules {
		for _, match := range r.matches(f.text) {
			c := candidate{span: span{match[len(match)-2], match[len(match)-1], r.kind}}
			if r.kind == none {
				c.name = f.text[match[2]:match[3]]
				c.nameStart = match[2]
			}
			found = append(found, c)
		}
	}
	return found
}

// search selects the secrets among the candidates of a file.
type search struct {
	file           file
	arguments      []span             // the passwords among the arguments of programs
	moreWords      []candidate        // in addition to the file's
	accepts        func(meaning) bool // selects more names than those of passwords; may be nil
	skipsAmbiguous bool

	variables map[string]kind // those that the file uses as a secret; set by values
}

// all returns the result of values, and the settings with a secret.
func (s search) all() []span {
	spans := s.values()
	for _, c := range s.file.candidates().settings {
		if k := s.kindOf(c.name); k != none {
			spans = append(spans, s.file.settingValue(c, k))
		}
	}
	return spans
}

// values returns the secrets among the words and the enclosed values. It repeats the search whenever a secret refers to a new
// variable, because the variable is assigned before the use that reveals its purpose.
func (s *search) values() []span {
	s.variables = map[string]kind{}
	for {
		before := maps.Clone(s.variables)
		spans := append(s.once(), s.arguments...)
		for _, found := range spans {
			if name, _ := variableIn(s.file.value(found)); name != "" && len(s.variables) < maxVariables {
				s.variables[name] = max(found.kind, s.variables[name])
			}
		}
		if maps.Equal(before, s.variables) {
			return spans
		}
	}
}

// once is like values, but follows no variable.
func (s *search) once() (spans []span) {
	text := s.file.text
	for _, c := range slices.Concat(s.file.candidates().words, s.moreWords) {
		open := ""
		if c.name != "" {
			c.kind = max(s.kindOf(c.name), s.kindByUse(strings.TrimPrefix(c.name, "-e"))) // Ansible's -eNAME=VALUE
			if c.kind != none && text[c.nameStart+len(c.name)] == '=' {
				open = quoteBefore(text[:c.nameStart], c.name)
			}
		}
		if found, ok := passwordAt(text, c.end, open, c.kind); ok {
			spans = append(spans, found)
		}
	}

	for _, c := range s.file.candidates().enclosed {
		if c.name != "" {
			c.kind = s.kindOf(c.name)
		}
		if c.kind == whole {
			spans = append(spans, c.span)
		} else if found, ok := passwordAt(text[:c.end], c.start, "", c.kind); ok {
			spans = append(spans, found)
		}
	}
	return spans
}

// kindOf returns the kind of the value of a flag, a variable or a key, by its name or by its use.
func (s *search) kindOf(name string) kind {
	switch m := s.file.meanings.of(name); {
	case s.skipsAmbiguous && m.isAmbiguous:
		return s.kindByUse(name)
	case s.accepts != nil && s.accepts(m):
		return whole
	default:
		return max(m.kind, s.kindByUse(name))
	}
}

func (s *search) kindByUse(name string) kind { return max(s.variables[name], s.file.variables[name]) }

// maxVariables limits the variables that are known to hold a secret.
const maxVariables = 1000

// reference matches a value that comes from a variable of a shell or of Ansible, and the variable's default.
var reference = lazyregexp.New(`^\\?(?:\$(\w+)|\$\{(\w+)(?::?[-=](.*)|:?\?.*)?\}|\{\{\s*(\w+)[^}]*\}\})$`)

// variableIn returns the variable that a value refers to and its default, or "" for any other value.
func variableIn(value string) (name, fallback string) {
	parts := reference.FindStringSubmatch(value)
	if parts == nil {
		return "", ""
	}
	return cmp.Or(parts[1], parts[2], parts[4]), parts[3]
}

// settingValue returns the secret part of a setting, without its quotes.
func (f file) settingValue(c candidate, k kind) span {
	value := strings.TrimLeft(yamlBlock.ReplaceAllString(f.value(c.span), ""), `"'`)
	if user := loginStart.FindString(value); k == login && user != "" && !strings.HasPrefix(value, "${") && !strings.HasPrefix(value, user+"//") {
		k = whole
		value = value[len(user):]
	}
	start := c.end - len(value)
	return span{start, start + len(strings.TrimRight(value, "\"' \r")), k}
}

// passwordAt returns the password in the value that begins at an offset. open is the quote that is open there, if any.
func passwordAt(text string, at int, open string, k kind) (s span, ok bool) {
	if k == none {
		return span{}, false
	}
	start, end := word(text, at, open)
	value := text[start:end]
	if k == login && !reference.MatchString(value) {
		name := loginStart.FindString(value)
		password := strings.TrimLeft(value[len(name):], quotes)
		return span{end - len(password), end, whole}, name != "" && !strings.HasPrefix(password, "//")
	}
	if colon := strings.Index(value, ":-"); k == login && colon >= 0 { // the default of a variable
		if name := loginStart.FindString(value[colon+2:]); name != "" {
			return span{start + colon + 2 + len(name), end - 1, whole}, true
		}
	}
	return span{start, end, k}, value != ""
}

var (
	// nameValue matches the name of a file or an object.
	nameValue = lazyregexp.New(`^([a-z]{2}[a-z\d_.:-]*|\$\{?\w+\}?|)/[a-z$%{/]|^[a-z]{3,}/|\.[a-z][a-z\d]{1,5}$`)

	// inOptions matches the text before a value in a list of options, as mount(8) takes it. nextOption ends that value.
	inOptions  = lazyregexp.New(`(,|-o +["']?)\w+=$`)
	nextOption = lazyregexp.New(`,[a-z]\w+(=|,|$)`)
)

// replaceable returns the secrets that can be replaced without breaking the file.
func (f file) replaceable(secrets []span) []span {
	return slices.DeleteFunc(secrets, func(s span) bool { return !f.mayReplace(s) })
}

// secrets returns the spans of a file that their context marks as secrets. They may overlap. Those in unsure may also be
// text that the file needs. Both Redact and Masker rely on it.
func (f file) secrets() (sure, unsure []span) {
	if f.cache == nil {
		return f.findSecrets()
	}
	found := analyzed(f, [...]any{"secrets", maps.Clone(f.variables)}, func() (both [2][]span) {
		both[0], both[1] = f.findSecrets()
		return both
	})
	return slices.Clone(found[0]), slices.Clone(found[1])
}

func (f file) findSecrets() (sure, unsure []span) {
	arguments := analyzed(f, "arguments", f.passwordArguments)
	unambiguous := map[int]bool{} // keyed by start offset
	for _, s := range (search{file: f, arguments: arguments, accepts: namesSecret, skipsAmbiguous: true}).all() {
		unambiguous[s.start] = unambiguous[s.start] || s.kind == whole
	}
	sure, unsure = f.inURLs()
	for _, s := range f.named(arguments) {
		if mayBeFile(f.value(s)) || f.mayBeOwner(s) || (isPlainName(f.value(s)) && !unambiguous[s.start]) {
			unsure = append(unsure, s)
		} else {
			sure = append(sure, s)
		}
	}
	for _, s := range analyzed(f, "possible arguments", func() []span { return f.possibleArguments(argumentRules) }) {
		_, end := word(f.text, len(strings.TrimRight(f.text[:s.start], `"'`)), "") // in quotes it may have blanks
		unsure = append(unsure, span{s.start, max(s.end, end), whole})
	}
	return sure, unsure
}

// named returns the values whose names indicate a secret, plus the given password arguments. Where either refers to a variable,
// it also returns that variable's value.
func (f file) named(arguments []span) []span {
	spans := search{file: f, arguments: arguments, accepts: namesSecret}.all()
	for _, s := range (search{file: f, accepts: namesKey}).all() {
		if isToken(f.value(s)) {
			spans = append(spans, s)
		}
	}
	for i, s := range spans {
		if next := nextOption.FindStringIndex(f.value(s)); next != nil && inOptions.MatchString(f.before(s)) {
			spans[i].end = s.start + next[0]
		}
	}
	return spans
}

// isToken reports whether a value is long and random, and does not look like a file or object name.
func isToken(value string) bool {
	return LooksRandom(value) && !nameValue.MatchString(value) && !strings.ContainsAny(value, "$ ")
}

// hasToken reports whether a value is a token, or has a URL with one. Hexadecimal IDs and digests, paths and lists are no tokens.
func hasToken(value string) bool {
	isBare := isToken(value) && strings.Trim(value, "0123456789abcdef-") != "" && !strings.HasPrefix(value, "/") && !strings.ContainsAny(value, ",:")
	return isBare || (LooksRandom(value) && len(slices.Concat(newFile("", value).inURLs())) > 0)
}

var (
	// webURL matches a URL, and any variable that it is assigned to. It captures the user, and the path with the query.
	webURL  = lazyregexp.New(`(?:\w+=["']?)?https?://(?:([^\s/:@"'\x00]+)@)?[^\s/"'\x00]*([^\s"'\x00\\;|<>()` + "`" + `]*)`)
	urlPart = lazyregexp.New(`[^/?&={}]+`)
	// notification matches words that identify the URL of a webhook or notification service.
	notification = lazyregexp.New(`(?i)(^|[^a-z])((web)?hooks?|ping|push|heartbeat|bot|slack|discord|telegram)([^a-z]|$)`)
)

// webURLsIn returns the matches of webURL. It tries only the lines that can have one, which is much faster.
func webURLsIn(text string) (matches [][]int) {
	start := 0
	for line := range strings.Lines(text) {
		if strings.Contains(line, "://") {
			for _, match := range webURL.FindAllStringSubmatchIndex(line, -1) {
				for i, offset := range match {
					if offset >= 0 {
						match[i] += start
					}
				}
				matches = append(matches, match)
			}
		}
		start += len(line)
	}
	return matches
}

// inURLs returns the random-looking parts of each URL that contains a token. They are certainly secret in the user part and in
// a notification URL. Elsewhere they are returned in unsure, because they may be IDs that the script needs.
func (f file) inURLs() (sure, unsure []span) {
	for _, match := range webURLsIn(f.text) {
		if user := (span{match[2], match[3], whole}); user.start >= 0 && isToken(f.value(user)) {
			sure = append(sure, user)
		}
		pathStart := match[4]
		var parts []span
		for _, at := range urlPart.FindAllStringIndex(f.text[pathStart:match[5]], -1) {
			if part := (span{pathStart + at[0], pathStart + at[1], whole}); randomLength(f.value(part)) > 0 {
				parts = append(parts, part)
			}
		}
		if !slices.ContainsFunc(parts, func(s span) bool { return isToken(f.value(s)) }) {
			continue
		}
		folders := strings.Split(f.text[pathStart:parts[0].start], "/")
		if notification.MatchString(f.text[match[0]:pathStart]) || notification.MatchString(previous(folders, 2)) {
			sure = append(sure, parts...)
		} else {
			unsure = append(unsure, parts...)
		}
	}
	return sure, unsure
}
