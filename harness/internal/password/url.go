package password

import (
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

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
