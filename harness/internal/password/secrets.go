package password

import (
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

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
	arguments := f.passwordArguments()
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
	for _, s := range f.possibleArguments(argumentRules) {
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
	return isLongRandom(value) && !nameValue.MatchString(value) && !strings.ContainsAny(value, "$ ")
}

// hasToken reports whether a value is a token, or has a URL with one. Hexadecimal IDs and digests, paths and lists are no tokens.
func hasToken(value string) bool {
	isBare := isToken(value) && strings.Trim(value, "0123456789abcdef-") != "" && !strings.HasPrefix(value, "/") && !strings.ContainsAny(value, ",:")
	return isBare || (isLongRandom(value) && len(slices.Concat(newFile("", value).inURLs())) > 0)
}

var (
	// webURL matches a URL, and any variable that it is assigned to. It captures the user, and the path with the query.
	webURL  = lazyregexp.New(`(?:\w+=["']?)?https?://(?:([^\s/:@"'\x00]+)@)?[^\s/"'\x00]*([^\s"'\x00\\;|<>()` + "`" + `]*)`)
	urlPart = lazyregexp.New(`[^/?&={}]+`)
	// notification matches words that identify the URL of a webhook or notification service.
	notification = lazyregexp.New(`(?i)(^|[^a-z])((web)?hooks?|ping|push|heartbeat|bot|slack|discord|telegram)([^a-z]|$)`)
)

// inURLs returns the random-looking parts of each URL that contains a token. They are certainly secret in the user part and in
// a notification URL. Elsewhere they are returned in unsure, because they may be IDs that the script needs.
func (f file) inURLs() (sure, unsure []span) {
	if !strings.Contains(f.text, "://") {
		return nil, nil
	}
	for _, match := range webURL.FindAllStringSubmatchIndex(f.text, -1) {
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
