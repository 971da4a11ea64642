package manual

import (
	"encoding/json"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/recoverer"
	"github.com/etcd-firedrill/firedrill/harness/drill/internal/site/sitetest"
	"github.com/etcd-firedrill/firedrill/harness/internal/password/withhold"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/clip"
	"github.com/etcd-firedrill/firedrill/harness/internal/wire/realstep"
)

// session is a manual recovery whose steps a test reports.
type session struct {
	*testing.T
	site     *sitetest.Site
	recovery *Recovery
}

func (s session) step(kind realstep.Kind, command string, result realstep.Result) {
	s.Helper()
	ended, err := json.Marshal(result)
	if err != nil {
		s.Fatal(err)
	}
	streams := harness.Streams{In: strings.NewReader(string(ended)), Out: io.Discard}
	if _, err := s.recovery.API("").Do(s.Context(), realstep.Step{Kind: kind, Command: command}.Call("ann"), streams); err != nil {
		s.Fatal(err)
	}
}

func (s session) prints(text string) {
	log := &outputLog{recovery: s.recovery, by: "restore.sh"}
	_, _ = io.WriteString(log.stream("", &clip.Clip{}), text)
	log.end()
}

func (s session) runbook(source string, args ...string) {
	s.site.Recorder.Passwords.LearnScript(source, args)
}

// records ends the drill, and returns all that it recorded, by name.
func (s session) records() map[string]string {
	s.Helper()
	recorder := s.site.Recorder
	recorder.Finish(nil, harness.MachineRecord{}, nil)
	evidence, err := json.Marshal(recorder.Withhold(recorder.Evidence()))
	if err != nil {
		s.Fatal(err)
	}
	s.site.Close(s.T)
	all := map[string]string{"the evidence": string(evidence), "the progress": strings.Join(s.site.Said, "\n")}
	logs, _ := fs.Glob(os.DirFS(recorder.Dir), "hosts/*/etcd.log")
	for _, name := range append(logs, "transcript.txt", "timeline.jsonl") {
		text, err := os.ReadFile(filepath.Join(recorder.Dir, name))
		if err != nil {
			s.Fatal(err)
		}
		all[name] = string(text)
	}
	return all
}

func TestPasswordsAreNotRecorded(t *testing.T) {
	for name, c := range map[string]struct{ run func(session) }{
		"a command of ssh that is repeated in its output": {run: func(s session) {
			s.step(realstep.SSH, `sudo sh -c 'etcdctl --user root:sesame get k'`, realstep.Result{Stderr: "sesame is wrong"})
		}},
		"a script on the input of ssh": {run: func(s session) {
			s.step(realstep.SSH, "bash -s", realstep.Result{Input: []byte("etcdctl --user root:sesame get k\n")})
		}},
		"the input of etcdctl": {run: func(s session) {
			s.step(realstep.SSH, "etcdctl user passwd root --interactive=false", realstep.Result{Input: []byte("sesame\n")})
		}},
		"an Ansible task": {run: func(s session) {
			s.step(realstep.ShellTask, "etcdctl --user root:{{ x }} get k", realstep.Result{Code: 1})
			s.prints(`fatal: [db-1]: FAILED! => {"cmd": ["etcdctl", "--user", "root:sesame", "get", "k"]}`)
		}},
		"a printed private key": {run: func(s session) {
			s.prints("-----BEGIN PRIVATE KEY-----\n" + strings.Repeat("sesa7Xk2", 8) + "\nLp9Vd4mZsesar8T=\n-----END PRIVATE KEY-----\n")
		}},
		"set -x": {run: func(s session) {
			s.runbook("set -x\nX=$(cat /etc/x)\necho $X | etcdctl user passwd root\n")
			s.prints("+ X=sesame\n+ echo sesame\n+ etcdctl user passwd root\n")
		}},
		"an argument of the runbook, where a line is cut": {run: func(s session) {
			s.runbook(`X=$2; etcdctl --password "$X" get k`, "m1", "sesame")
			s.prints(strings.Repeat("-", maxLine-len("sesa")) + "sesame\n")
		}},
		"a failure, a job and a skipped block": {run: func(s session) {
			const command = "etcdctl --user root:sesame watch k"
			s.site.Recorder.SetOutcome(harness.ProcedureRecord{Failed: command}, harness.InterruptionRecord{})
			parts := []harness.PagePart{{Text: command}}
			s.site.Recorder.SetPage(harness.RunbookRecord{Omitted: parts, StandIns: parts, Tolerated: parts, Repeated: parts})
			s.recovery.NoteLeft(s.Context(), []string{command})
		}},
		"a variable that etcd logs": {run: func(s session) {
			s.step(realstep.SSH, "ETCD_DISCOVERY_PASSWORD=sesame etcd", realstep.Result{})
			log, err := s.site.Recorder.Log("m1")
			if err != nil {
				s.Fatal(err)
			}
			_, _ = io.WriteString(log, `{"variable-value":"sesame"}`)
		}},
		"a typed password with an equals sign": {run: func(s session) { s.step(realstep.Typed, "open=sesame", realstep.Result{}) }},
		"a typed webhook": {run: func(s session) {
			s.step(realstep.Typed, "curl https://hooks.example/sesa7Xk2Lp9Vd4mZr8T", realstep.Result{Stderr: "no hook sesa7Xk2Lp9Vd4mZr8T"})
		}},
		"a variable that a team uses later": {run: func(s session) {
			s.step(realstep.Typed, "X=sesame", realstep.Result{})
			s.step(realstep.Typed, "etcdctl --user root:$X get k", realstep.Result{})
		}},
	} {
		t.Run(name, func(t *testing.T) {
			s := session{T: t, site: sitetest.Build(t, 0)}
			s.site.Recorder.Output = withhold.ForSecrets(time.Now())
			s.site.Recorder.Mark(harness.Booted)
			s.recovery = New(&recoverer.Procedure{Site: s.site.Site, Recorder: s.site.Recorder})
			c.run(s)
			records := s.records()
			if all := records["transcript.txt"] + records["the evidence"]; !strings.Contains(all, "***") && !strings.Contains(all, "[withheld-") {
				t.Errorf("got no mask, want one in: %s", records["transcript.txt"])
			}
			for where, text := range records {
				if strings.Contains(text, "sesa") {
					t.Errorf("%s has the password: %s", where, text)
				}
			}
		})
	}
}
