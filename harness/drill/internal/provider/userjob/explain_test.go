package userjob

import "testing"

func TestACreatedDirectoryThatTheJobUsesAsAFileIsFound(t *testing.T) {
	for output, want := range map[string]string{
		"saving\n/opt/backup.sh: line 3: /var/log/save.log: Is a directory\n": "/var/log/save.log",
		"Error: open /var/log/save.log: is a directory":                       "/var/log/save.log",
		"cat: /srv/spool/old: Is a directory":                                 "",
		"/var/log/save.log: Permission denied":                                "",
	} {
		if got := usedAsFile([]string{"/srv/spool", "/var/log/save.log"}, output); got != want {
			t.Errorf("%q: got %q, want %q", output, got, want)
		}
	}
}
