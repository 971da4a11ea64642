package jobtrace

import "testing"

func TestARunThatSkipsItsPruningStoppedEarly(t *testing.T) {
	const (
		save  = "etcdctl snapshot save a.db\n"
		prune = "ls *.none 2>/dev/null | tail -n +8 | xargs -r rm\n"
		ping  = "echo exit 6 >curl; chmod +x curl\n"
	)
	for name, c := range map[string]struct {
		script       string
		pruned, want bool
	}{
		"set -e":                           {"set -e\n" + save + "tar -cf x.tar /none\n" + prune, false, true},
		"exit 0 after a failure":           {save + "absent-tool || exit 0\n" + prune, false, true},
		"exit 0 without a program":         {save + "command -v absent-tool || exit 0\n" + prune, false, true},
		"exit 0 without a file":            {save + "if [ ! -f /none ]; then\n  echo skipped\n  exit 0\nfi\n" + prune, false, true},
		"only after an upload":             {save + "absent-tool && " + prune + "echo done", false, true},
		"in a branch":                      {save + "if etcdctl bad; then\n  " + prune + "fi\necho done", false, true},
		"in a branch for a program":        {save + "if command -v absent-tool; then\n  " + prune + "fi\necho done", false, true},
		"in a function":                    {"prune() {\n  " + prune + "}\nup() {\n  etcdctl bad || exit 0\n}\n" + save + "up\nprune", false, true},
		"by another program":               {save + "etcdctl bad || exit 0\nprune.py", false, true},
		"a trap removes a file":            {"trap 'rm -f part' EXIT\n" + save + "etcdctl bad || exit 0\nrm -f old", false, true},
		"a notification stops it":          {ping + "set -e\n" + save + "curl -s https://monitor\n" + prune, false, true},
		"a second pruning":                 {"set -e\n" + prune + save + "absent-tool\nfind . -name old -delete", true, true},
		"a later command of its unit":      {save + "absent-tool", false, true},
		"the pruning's program is missing": {save + "ls *.db | tail -n +8 | absent-tool rm\necho done", false, true},

		"nothing fails":           {save + "echo done", false, false},
		"it goes on":              {save + "etcdctl bad\n" + prune, false, false},
		"it ignores the failure":  {"set -e\n" + save + "absent-tool || true\nif [ -f part ]; then rm part; fi", false, false},
		"a last notification":     {ping + "log() { echo \"$1\"; }\nset -e\n" + save + "curl -s https://monitor\nlog done", false, false},
		"an upload after pruning": {"set -e\n" + save + prune + "absent-tool\nabsent-too", true, false},
		"no lock to remove":       {save + "[ -f lock ] && rm lock\nexit 0", false, false},
		"it prunes on other days": {save + "[ \"$DAY\" = Sunday ] || exit 0\n" + prune, false, false},
		"the next member answers": {"for m in bad good; do\n  etcdctl $m && break\n  echo next\ndone\n[ -f part ] && rm part\necho done", false, false},
	} {
		run, status := trace(t, "cron", c.script)
		if got := run.StoppedEarly(status, c.pruned); got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

func TestARunWithoutATraceStoppedEarlyIfItFailedAndPrunedNothing(t *testing.T) {
	if run := (Run{}); !run.StoppedEarly(1, false) || run.StoppedEarly(1, true) || run.StoppedEarly(0, false) {
		t.Error("got another result, want true only for status 1 without pruning")
	}
}
