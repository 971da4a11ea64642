package password

import (
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/lazyregexp"
)

// shortWords are like ordinaryWords, but have fewer than minLearned bytes.
var shortWords = slices.Concat(shortPrograms, shortArguments, shortMessageWords)

var shortPrograms = strings.Fields(`
	age alias apk apt ash awk aws bash break case cat cd cfssl chgrp chmod choom chown chrt clear cmp cp cron ctr curl cut dash date
	dd df diff dig dmesg dnf do doas done du echo ed egrep elif else env esac etcd eval exec exit expr false fi find flock for free
	gpg grep gzip halt head helm htop id if in ip jq kill ksh less let ll ln local ls lsblk lsof mail mailx man mc mkdir mksh more
	mount msmtp mutt mv nano nc nft nice nohup nproc oc perl pgrep pidof ping pip pkill popd ps pushd pwd read rm rmdir rpm rsh
	rsync ruby scp sed seq set sftp sh shift shopt shred sleep sort ss ssh stat su sudo sync tail tar tee test then time tmux top
	touch tr trap tree true type umask uname uniq unset until unzip vi view vim wait watch wc wget which while xargs yq yum zsh
`)

var shortArguments = strings.Fields(`
	add addr alarm auth certs check copy data db debug del dest down edit fail fetch file flush get hash heal help host hosts http
	https image info join json key lease leave list load logs mask mode move name new node old owner path pause peer pod pods port
	print prune pull purge put renew req rmp role root route run save send setup shell show sign slurp snap src start state stats
	stop stopp task tasks token tool txn up user wal 2379 2380
`)

var shortMessageWords = strings.Fields(`
	after and app at bad be block busy can could crc desk dial does drill empty end errno error exist fatal flag force found from
	init input is job least left line login loop lost must named need no nodes none not of off ok on open or out point probe proxy
	space step stock such tcp team the there timed to unary unit value was write yes you
`)

var (
	// tooCommon matches a letter, a name such as m1, an exit status, a file mode, a duration, a flag and a path.
	tooCommon = lazyregexp.New(`^(.|([a-z]|etcd)?\d\d?|12[4-7]|13[07]|14[13]|255|0?[4-7][045][045]|\d+(ms|[smh])|[-/][\w./-]*)$`)

	// These match the neighbours that make a word a part of a longer word, a path, a flag, a variable, an address or FILE:LINE.
	joinedBefore = lazyregexp.New(`([\pL\d_/$-]|\$\{|\w\.)$`)
	joinedAfter  = lazyregexp.New(`^([\pL\d_/=]|[.-]\w)`)
	beforeNumber = lazyregexp.New(`(\.\w+:|\bline )$`)
	// escapedBlank matches a text that ends with an escaped line break or tab.
	escapedBlank = lazyregexp.New(`\\[nrt]$`)
)

// learnShort remembers a secret of fewer than minLearned bytes, unless a drill may be evaluated by that word. It ignores others.
func (m *Masker) learnShort(value string) {
	if len(value) >= minLearned || !letter.MatchString(value) || computed.MatchString(value) || strings.Contains(value, mask) {
		return
	}
	isName := slices.ContainsFunc(m.public, func(name string) bool { return slices.Contains(strings.Split(name, "."), value) })
	isEvaluated := tooCommon.MatchString(value) || slices.Contains(shortWords, strings.ToLower(value))
	if isName || isEvaluated || strings.Contains(value, argQuote) || slices.Contains(m.short, value) {
		return
	}

	m.knownMu.Lock()
	defer m.knownMu.Unlock()
	m.short = append(m.short, value)
}

// findShort returns the spans at which a short secret is a word of its own. Inside other text it occurs by chance.
func (m *Masker) findShort(text string) (spans []span) {
	for _, value := range m.short {
		start := 0
		for before := range strings.SplitSeq(text, value) {
			start += len(before)
			if s := (span{start: start, end: start + len(value)}); s.end <= len(text) && standsAlone(text, s) {
				spans = append(spans, s)
			}
			start += len(value)
		}
	}
	return spans
}

func standsAlone(text string, s span) bool {
	const context = 12 // bytes
	before := text[max(0, s.start-context):s.start]
	after := text[s.end:min(len(text), s.end+context)]
	isNumber := strings.Trim(text[s.start:s.end], "0123456789") == ""
	if joinedAfter.MatchString(after) || (isNumber && beforeNumber.MatchString(before)) {
		return false
	}
	isDefault := strings.HasSuffix(before, ":-") // as in ${PASSWORD:-tiger}
	return !joinedBefore.MatchString(before) || isDefault || escapeAtEnd.MatchString(before) || escapedBlank.MatchString(before)
}
