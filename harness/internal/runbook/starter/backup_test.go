package starter

import (
	"os"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/password"
)

func backupScriptOfToday(t *testing.T) string {
	t.Helper()
	all, err := readSources(os.DirFS("../../../../recovery"))
	if err != nil {
		t.Fatal(err)
	}
	script, err := all.backupScript()
	if err != nil {
		t.Fatal(err)
	}
	return script
}

func TestBackupScriptRecordsItsSuccessWhereDiffLooks(t *testing.T) {
	const want = "success_file=/" + layout.StarterJobSuccess + "\n"
	if !strings.Contains(backupScriptOfToday(t), want) {
		t.Errorf("backup.sh lacks %q", want)
	}
}

// Drills run the copy that an import has made.
func TestImportFindsNoSecretInTheBackupJob(t *testing.T) {
	for name, text := range map[string]string{
		layout.StarterJobScript: backupScriptOfToday(t),
		layout.StarterJobTimer:  sources{"backup/etcd-backup.timer": "[Timer]\nOnCalendar=00/6:00 UTC\n"}.timerOf(1, 3),
		layout.StarterJobFacts:  backupFactsHeader + blockOf("auth='password'\nkey_file='/etc/etcd/client.key'\n"),
	} {
		lines := strings.Split(text, "\n")
		found := password.Redact("/"+name, text)
		for _, number := range found.Replaced {
			t.Errorf("an import redacts this line of %s: %s", name, lines[number-1])
		}
		file := layout.File{Path: "/" + name, Content: []byte(text)}
		for _, number := range file.WithoutGenerated(found.Suspect) {
			t.Errorf("an import suspects this line of %s: %s", name, lines[number-1])
		}
	}
}

func TestTheUsersLinesInTheBackupJobStaySuspect(t *testing.T) {
	for _, c := range []struct {
		name, text string
		line       int
	}{
		{layout.StarterJobScript, "ours\n" + backupScriptOfToday(t), 1},
		{layout.StarterJobFacts, strings.Replace(blockOf("host=a\n"), "host=a", "ours", 1), 2},
		{layout.StarterJobFacts, blockOf("host=a\n") + "ours\n", 4},
	} {
		file := layout.File{Path: "/" + c.name, Content: []byte(c.text)}
		if len(file.WithoutGenerated([]int{c.line})) == 0 {
			t.Errorf("line %d of %s counts as generated, want it to be the user's", c.line, c.name)
		}
	}
}
