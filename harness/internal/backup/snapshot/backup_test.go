package snapshot

import (
	"context"
	"io"
	"io/fs"
	"strings"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness/internal/etcd/dataset"
)

var tonight = time.Date(2020, 6, 10, 3, 0, 0, 0, time.UTC)

// inMemory returns a file with this content that was modified tonight, and is the only one of its series.
func inMemory(name, content string) *backup {
	b := &backup{name: name, modified: tonight, bytes: int64(len(content))}
	b.open = func(context.Context) (io.ReadCloser, error) { return io.NopCloser(strings.NewReader(content)), nil }
	b.source = func() (*Source, error) { return &Source{}, nil }
	b.largest = b
	b.parseName()
	return b
}

// ofCluster returns a backup that was read, and has one member.
func ofCluster(name, member string) *backup {
	b := inMemory(name, "")
	b.known = isBackup
	b.facts = &dataset.Facts{Members: []string{member}, MemberIDs: []string{"id-" + member}}
	return b
}

func damagedBackup(name string) *backup {
	b := inMemory(name, "")
	b.known = isBackup
	b.problem = dataset.Damage("it is truncated")
	return b
}

func unreadable(b *backup) *backup {
	b.problem = fs.ErrPermission
	return b
}

func aged(age time.Duration, b *backup) *backup {
	b.modified = tonight.Add(-age)
	return b
}

func choiceOf(files ...*backup) *choice {
	c := &choice{files: files, series: map[string][]*backup{}}
	for _, b := range files {
		c.series[b.series] = append(c.series[b.series], b)
	}
	return c
}

func namesOf(files []*backup) string {
	var names []string
	for _, b := range files {
		names = append(names, b.name)
	}
	return strings.Join(names, " ")
}

const (
	someText   = "the backup is done\n"
	someBinary = "\x01\x00\x02 \x03"
	encrypted  = "age-encryption.org/v1\n"
	cutGzip    = "\x1f\x8b\x08\x00"
)

func large(content string) string { return strings.Repeat(content, minDatabase) }

func TestAFileThatIsNoSnapshotCountsAsABackupIfItMayBeAFailedOne(t *testing.T) {
	beside := func(largest *backup) *backup {
		b := inMemory("nodes-2020-06-10", someText)
		b.largest = largest
		return b
	}
	for name, c := range map[string]struct {
		file *backup
		want role
	}{
		"unreadable":                     {unreadable(inMemory("data", someText)), isBackup},
		"encrypted":                      {inMemory("data", encrypted), isBackup},
		"a truncated wrapping":           {inMemory("data", cutGzip), isBackup},
		"large and binary":               {inMemory("data", large(someBinary)), isBackup},
		"small and binary":               {inMemory("data", someBinary), isUnclear},
		"large base64":                   {inMemory("data", large("QUJD")), isBackup},
		"large and unknown, with spaces": {inMemory("data", large("\xfe \xfd")), isUnclear},
		"text in a database's place":     {inMemory("etcd.db", someText), isBackup},
		"text with a date":               {inMemory("nodes-2020-06-10", someText), isUnclear},
		"text in a series of backups":    {beside(ofCluster("a", "m1")), isBackup},
		"text in a series of texts":      {beside(inMemory("a", someText)), isUnclear},
		"text in an unreadable series":   {beside(unreadable(inMemory("a", someText))), isUnclear},
		"empty, with a date":             {inMemory("etcd-2020-06-10", ""), isBackup},
		"zeros with a date":              {inMemory("etcd-2020-06-10", "\x00\x00\x00"), isBackup},
		"empty, named as a wrapping":     {inMemory("etcd.gz", ""), isBackup},
		"a marker with a date":           {inMemory("etcd-2020-06-10.uploaded", ""), isUnclear},
		"a marker of a database":         {inMemory("etcd.db.uploaded", ""), isUnclear},
		"large, with a further ending":   {inMemory("etcd.db.new", large("\xfe \xfd")), isBackup},
		"small unreadable metadata":      {unreadable(inMemory("etcd.json", "{}")), isUnclear},
		"an encrypted key":               {inMemory("etcd.key.txt", large(encrypted)), isUnclear},
	} {
		if got := c.file.role(t.Context()); got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

func TestASkippedFileIsIdentifiedOnlyIfItCannotBeABackup(t *testing.T) {
	for name, c := range map[string]struct {
		file *backup
		want bool
	}{
		"an archive without a snapshot": {inMemory("files", string(tarOf(t, []byte(someText)))), true},
		"a program":                     {inMemory("tool", "\x7fELF\x00"), true},
		"a long log":                    {inMemory("backup.log", large(someText)), true},
		"an unreadable long log":        {unreadable(inMemory("backup.log", large(someText))), false},
		"a long binary log":             {inMemory("backup.log", large(someBinary)), false},
		"a long encoded log":            {inMemory("backup.log", large("0123456789abcdef")), false},
		"a signature":                   {inMemory("etcd.sig", someBinary), true},
		"binary JSON":                   {inMemory("data.json", someBinary), false},
	} {
		c.file.role(t.Context())
		if got := c.file.identified; got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}
