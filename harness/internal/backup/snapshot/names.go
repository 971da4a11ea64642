package snapshot

import (
	"path"
	"strconv"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

// File names are used only to select the files to compare, and to distinguish an empty backup from a marker file, such as
// etcd.db.uploaded.
var (
	unixTime = lazyregexp.New(`^(?:.*\D)?(1[4-9]\d{8})(?:\d{3})*(?:\D|$)`)
	calendar = lazyregexp.New(`^(?:.*\D)?(20\d\d)[-_./]?(0[1-9]|1[0-2])[-_./]?([0-3]\d)(?:[-_./T ]?([0-2]\d)[-_.:]?([0-5]\d)[-_.:]?([0-5]\d)?)?`)
	yearLast = lazyregexp.New(`(^|\D)[0-3]\d[-_.][0-3]\d[-_.]20\d\d(\D|$)`) // the day or the month may come first
	// See ParseSnapshot in pkg/snapstore of Gardener's etcd-backup-restore.
	gardener = lazyregexp.New(`(?:^|/)(Full|Incr)-(\d{1,18})-(\d{1,18})-\d+[^/]*$`)
	// starterID captures the cluster ID in an archive of the starter job, and what surrounds it but for the revision. Both
	// numbers may resemble a date.
	starterID = lazyregexp.New(`(etcd-\d{8}T\d{6}Z)(?:-r\d+)?-([0-9a-f]{16})(-[^/]+\.tar\.age)$`)

	stamps = lazyregexp.New(`(\d\d[-_.:]\d\d[-_.:]\d\d|\d{4})([-_./:T ]?\d|Z)*` +
		`|\d*[-_ ]?(Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec)[-_ ]*\d+` +
		`|(?i:mon|tues|wednes|thurs|fri|satur|sun)day|Mon|Tue|Wed|Thu|Fri|Sat|Sun`)
	counter = lazyregexp.New(`^(.*[-_./])?\d+([-_.][^/]*)?$`)

	wrappings    = lazyregexp.New(`(\.(gz|zip|zst|xz|bz2|lz4|zlib|age|gpg|pgp|asc|enc|sops))+$`)
	backupEnding = lazyregexp.New(`\.(db|snap|snapshot|backup|tar|tgz)\b`)
	unfinished   = lazyregexp.New(`\.(te?mp|partial|filepart)$`)
	// textEnding matches text format extensions, which both a metadata file and an encoded backup may have.
	textEnding = lazyregexp.New(`(?i)(\.(sops|enc))?\.(json|ya?ml|txt|pem|out)(\.(gz|zst|xz|bz2|lz4|sops))?$`)
	// companion matches the files that tools and people keep beside backups. The last two are in control/ of kOps.
	companion = lazyregexp.New(`(?i)(^|/)\.[^./]|(^|[-_./])(md5|sha\d+|(md5|sha\d+|check)?sums?|sig|json|ya?ml|meta|txt|md|sh|(kube)?conf(ig)?|` +
		`(log|out|err|lock|pid|done|ok|success|completed?)([-_.#\d]*)|crt|key|pem|der|p12|thumbs\.db|etcd-cluster-(created|spec))$`)
)

// parseName sets the series, the cluster, the date and the revisions. It reads a date as UTC, although the zone is not known.
func (b *backup) parseName() {
	name := starterID.ReplaceAllString(b.name, "$1$3")
	b.series = stamps.ReplaceAllString(wrappings.ReplaceAllString(name, ""), "#")
	if !stamps.MatchString(name) {
		b.series = counter.ReplaceAllString(b.series, "$1#$2")
	}
	if found := starterID.FindStringSubmatch(b.name); found != nil {
		folder, file := path.Split(b.series)
		b.cluster = folder + found[2]
		b.series = b.cluster + "-" + file
	}

	number := func(digits string) int64 { n, _ := strconv.ParseInt(digits, 10, 64); return n } // at most 18 digits, so it cannot fail
	if found := unixTime.FindStringSubmatch(name); found != nil {
		b.dated = time.Unix(number(found[1]), 0)
	} else if found := calendar.FindStringSubmatch(name); found != nil && !yearLast.MatchString(name) {
		b.dated, _ = time.Parse("20060102150405", (strings.Join(found[1:], "") + "000000")[:14])
	}
	if found := gardener.FindStringSubmatch(name); found != nil {
		b.delta = found[1] == "Incr"
		b.first = number(found[2])
		b.last = number(found[3])
	}
}

// namedAsCompanion reports whether the name suggests a file that accompanies backups, such as a checksum, a log or a key.
func (b *backup) namedAsCompanion() bool {
	return companion.MatchString(wrappings.ReplaceAllString(b.name, ""))
}

// namedAsText reports whether the name matches companion only because of a text extension such as .json.
func (b *backup) namedAsText() bool {
	return textEnding.MatchString(b.name) && !companion.MatchString(textEnding.ReplaceAllString(b.name, ""))
}

// namedAsDatabase reports whether a file's last extension is one that no text file has. It ignores .backup, because people add
// that to the copy of any file.
func (b *backup) namedAsDatabase() bool {
	return backupEnding.MatchString(path.Ext(strings.ReplaceAll(b.series, ".backup", "")))
}

// namedAsBackup reports whether the name has a backup's extension, or has no extension other than a date or one such as .gz. A
// small file with an additional extension, such as etcd.db.uploaded, is a marker file and does not match.
func (b *backup) namedAsBackup(large bool) bool {
	name := path.Base(b.name)
	ending := path.Ext(b.series)
	if ending == "" && (wrappings.MatchString(name) || stamps.MatchString(name)) {
		return true
	}
	return backupEnding.MatchString(ending) || (large && backupEnding.MatchString(name))
}
