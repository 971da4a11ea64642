package cli

import (
	"archive/tar"
	"bufio"
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"sigs.k8s.io/yaml"
)

// standIn is a firedrill that leaves a backup, which must not be uploaded, and a link, which upload-artifact would follow.
// With HANG it runs until it gets a signal, and then notes its tear-down in the evidence.
const standIn = `#!/bin/bash -e
pwd >"$RUNNER_TEMP/directory"
while [ $# -gt 0 ]; do
    case $1 in
        --out) out=$2 ;;
        --junit | --html) echo report >"$2" ;;
    esac
    shift
done
mkdir -p "$out/drill/backups"
truncate --size 64M "$out/drill/backups/etcd-15:45:35.db"
ln -s drill "$out/latest"
if [ -n "$HANG" ]; then
    trap 'touch "$out/drill/torn-down.txt"; exit 2' INT TERM
    echo hanging
    while :; do sleep 0.05; done
fi
exit "${CODE:-0}"
`

// githubStep is a step of a workflow or of a composite action.
type githubStep struct {
	Name, ID, If, Run, Uses string
	Directory               string `json:"working-directory"`
	Env                     map[string]string
	With                    map[string]any
}

// githubJob runs the steps of a job as GitHub's runner does, with standIn as firedrill. It cancels the job if that hangs.
type githubJob struct {
	workspace, temp string
	env             []string
	expressions     map[string]string // the values of ${{ … }}
}

func newGitHubJob(t *testing.T, workspace string) *githubJob {
	t.Helper()
	temp := t.TempDir()
	if err := os.WriteFile(filepath.Join(temp, "firedrill"), []byte(standIn), 0o700); err != nil {
		t.Fatal(err)
	}
	return &githubJob{
		workspace:   workspace,
		temp:        temp,
		expressions: map[string]string{"runner.temp": temp, "inputs.command": "test"},
		env: []string{
			"PATH=" + temp + ":" + os.Getenv("PATH"), "RUNNER_TEMP=" + temp,
			"GITHUB_OUTPUT=" + filepath.Join(temp, "output"), "GITHUB_STEP_SUMMARY=" + filepath.Join(temp, "summary"),
		},
	}
}

func stepsOf(t *testing.T, file string) []githubStep {
	t.Helper()
	var parsed struct {
		Runs struct{ Steps []githubStep }
		Jobs map[string]struct{ Steps []githubStep }
	}
	if err := yaml.Unmarshal(readStored(t, file), &parsed); err != nil {
		t.Fatalf("%s: %v", file, err)
	}
	return append(parsed.Runs.Steps, parsed.Jobs["test"].Steps...)
}

// run runs the steps after the installation of firedrill. It returns the uploaded directory, and the exit code of the first
// step that failed.
func (j *githubJob) run(t *testing.T, file string) (uploaded string, code int) {
	t.Helper()
	steps := stepsOf(t, file)
	first := slices.IndexFunc(steps, func(s githubStep) bool { return strings.HasPrefix(s.Name, "Run ") })
	for _, step := range steps[first:] {
		if code != 0 && !strings.HasPrefix(step.If, "always()") {
			continue
		}
		if strings.HasPrefix(step.Uses, "actions/upload-artifact@") {
			uploaded = j.expand(fmt.Sprint(step.With["path"]))
		} else if exit := j.runStep(t, step); code == 0 {
			code = exit
		}
	}
	return uploaded, code
}

func (j *githubJob) expand(text string) string {
	for expression, value := range j.expressions {
		text = strings.ReplaceAll(text, "${{ "+expression+" }}", value)
	}
	return text
}

// runStep returns the exit code of a step's shell. To cancel the job, it signals only that process, and kills its descendants
// when it has ended ("Workflow cancellation reference" of GitHub's documentation).
func (j *githubJob) runStep(t *testing.T, step githubStep) int {
	t.Helper()
	script := filepath.Join(j.temp, "step.sh")
	if err := os.WriteFile(script, []byte(step.Run), 0o600); err != nil {
		t.Fatal(err)
	}

	shell := exec.Command("bash", "-e", script)
	shell.Dir = filepath.Join(j.workspace, step.Directory)
	shell.Env = slices.Clone(j.env)
	for name, value := range step.Env {
		shell.Env = append(shell.Env, name+"="+j.expand(value))
	}
	shell.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	shell.Stderr = os.Stderr
	output, err := shell.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := shell.Start(); err != nil {
		t.Fatal(err)
	}
	killAll := func() { _ = syscall.Kill(-shell.Process.Pid, syscall.SIGKILL) }
	defer killAll()
	defer time.AfterFunc(time.Minute, killAll).Stop()

	if line, _ := bufio.NewReader(output).ReadString('\n'); line == "hanging\n" {
		if err := shell.Process.Signal(os.Interrupt); err != nil {
			t.Fatal(err)
		}
	}
	_ = shell.Wait() // the exit code is the result

	outputs, _ := os.ReadFile(filepath.Join(j.temp, "output"))
	for line := range strings.Lines(string(outputs)) {
		name, value, _ := strings.Cut(strings.TrimSpace(line), "=")
		j.expressions["steps."+step.ID+".outputs."+name] = value
	}
	return shell.ProcessState.ExitCode()
}

// entriesOf returns the type of each entry of a tar.gz by its name.
func entriesOf(t *testing.T, file string) map[string]byte {
	t.Helper()
	unzipped, err := gzip.NewReader(bytes.NewReader(readStored(t, file)))
	if err != nil {
		t.Fatal(err)
	}
	entries := map[string]byte{}
	archive := tar.NewReader(unzipped)
	for {
		header, err := archive.Next()
		if errors.Is(err, io.EOF) {
			return entries
		}
		if err != nil {
			t.Fatal(err)
		}
		entries[header.Name] = header.Typeflag
	}
}

func TestGitHubJobsUploadTheirEvidenceAfterEveryEnding(t *testing.T) {
	for _, file := range []string{"internal/plan/planfile/example/github.yml", "../../fixtures/ci/action.yml"} {
		for ending, c := range map[string]struct {
			env  string
			code int
		}{
			"held":      {"CODE=0", 0},
			"violated":  {"CODE=1", 1},
			"cancelled": {"HANG=yes", 2},
		} {
			t.Run(filepath.Base(file)+"/"+ending, func(t *testing.T) {
				job := newGitHubJob(t, t.TempDir())
				job.env = append(job.env, c.env)
				uploaded, code := job.run(t, file)
				if code != c.code {
					t.Errorf("the job ended with %d, want firedrill's exit code %d", code, c.code)
				}

				files, err := os.ReadDir(uploaded)
				if err != nil {
					t.Fatalf("the job uploads %q: %v", uploaded, err)
				}
				for _, f := range files {
					if !f.Type().IsRegular() || strings.Contains(f.Name(), ":") {
						t.Errorf("the job uploads %s, want only regular files without a colon", f)
					}
				}
				readStored(t, filepath.Join(uploaded, "firedrill.xml"))

				want := map[string]byte{
					"evidence/":               tar.TypeDir,
					"evidence/latest":         tar.TypeSymlink,
					"evidence/drill/":         tar.TypeDir,
					"evidence/drill/backups/": tar.TypeDir,
				}
				if ending == "cancelled" {
					want["evidence/drill/torn-down.txt"] = tar.TypeReg
				}
				if got := entriesOf(t, filepath.Join(uploaded, "evidence.tar.gz")); !maps.Equal(got, want) {
					t.Errorf("the archive has the entries %q, want %q", got, want)
				}
			})
		}
	}
}

func TestActionRunsTheRestOfItsCommand(t *testing.T) {
	job := newGitHubJob(t, t.TempDir())
	job.expressions["inputs.command"] = "test && exit 7"
	if _, code := job.run(t, "../../fixtures/ci/action.yml"); code != 7 {
		t.Errorf("the job ended with %d, want the 7 of the second command", code)
	}
}

func TestWorkflowOfInitRunsThePlanOfASubdirectory(t *testing.T) {
	for _, c := range []struct{ from, command, plan, workflow string }{
		{".", "init", ".", "firedrill.yml"},
		{".", "init ops/new", "ops/new", "firedrill-ops-new.yml"},
		{"ops/etcd #1", "init", "ops/etcd #1", "firedrill-ops-etcd #1.yml"},
		{"../link", "init ../new", "ops/new", "firedrill-ops-new.yml"},
	} {
		root := newRepository(t)
		t.Chdir(filepath.Join(root, c.from))
		if s, code := withDisasters(t, c.command); code != exitHeld {
			t.Fatalf("%s in %s: got exit code %d, want 0: %s", c.command, c.from, code, &s.stderr)
		}

		job := newGitHubJob(t, root)
		job.run(t, filepath.Join(root, ".github/workflows", c.workflow))
		got := strings.TrimSpace(string(readStored(t, filepath.Join(job.temp, "directory"))))
		if want := filepath.Join(root, c.plan); got != want {
			t.Errorf("%s in %s: the job ran firedrill in %s, want %s", c.command, c.from, got, want)
		}
		readStored(t, filepath.Join(got, "firedrill.yaml"))
	}
}

// newRepository returns the root of a repository with the directory "ops/etcd #1". "link" beside the root leads there.
func newRepository(t *testing.T) string {
	t.Helper()
	parent, err := filepath.EvalSymlinks(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	root := filepath.Join(parent, "repository")
	if err := errors.Join(
		os.MkdirAll(filepath.Join(root, ".git"), 0o700),
		os.MkdirAll(filepath.Join(root, "ops/etcd #1"), 0o700),
		os.Symlink("repository/ops/etcd #1", filepath.Join(parent, "link")),
	); err != nil {
		t.Fatal(err)
	}
	return root
}

func TestInitKeepsTheWorkflowOfARemovedExample(t *testing.T) {
	t.Chdir(newRepository(t))
	initAgain := func() (*testApp, int) {
		if err := os.RemoveAll("demo"); err != nil {
			t.Fatal(err)
		}
		return withDisasters(t, "init demo")
	}
	for range 2 {
		if s, code := initAgain(); code != exitHeld {
			t.Fatalf("got exit code %d, want 0: %s", code, &s.stderr)
		}
	}

	const workflow = ".github/workflows/firedrill-demo.yml"
	if err := os.WriteFile(workflow, []byte("edited"), 0o600); err != nil {
		t.Fatal(err)
	}
	s, code := initAgain()
	if _, err := os.Stat("demo"); code != exitBroke || err == nil || string(readStored(t, workflow)) != "edited" {
		t.Errorf("with an edited workflow: got exit code %d, want %d and no changed file: %s", code, exitBroke, &s.stderr)
	}
}

func TestWorkflowOfInitUsesTheNewestPatchOfOurGo(t *testing.T) {
	steps := stepsOf(t, "internal/plan/planfile/example/github.yml")
	setup := steps[slices.IndexFunc(steps, func(s githubStep) bool { return strings.HasPrefix(s.Uses, "actions/setup-go@") })]
	line := fmt.Sprintf("\ngo %s.", setup.With["go-version"])
	if !strings.Contains(string(readStored(t, "../../go.mod")), line) || setup.With["check-latest"] != true {
		t.Errorf("setup-go has the inputs %v, want the minor version of go.mod, and check-latest", setup.With)
	}
}
