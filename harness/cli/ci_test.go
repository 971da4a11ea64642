package cli

import (
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/etcd-firedrill/firedrill/scenarios"
)

// valuesOf returns the texts below a key, wherever it stands in the YAML documents of a file of fixtures/ci. The entries
// of a mapping are NAME=VALUE.
func valuesOf(t *testing.T, name, key string) (texts []string) {
	t.Helper()
	content, err := os.ReadFile(filepath.Join("../../fixtures/ci", name))
	if err != nil {
		t.Fatal(err)
	}
	var walk func(node any)
	walk = func(node any) {
		switch node := node.(type) {
		case map[string]any:
			for _, name := range slices.Sorted(maps.Keys(node)) {
				if name != key {
					walk(node[name])
					continue
				}
				switch value := node[name].(type) {
				case string:
					texts = append(texts, value)
				case []any:
					for _, line := range value {
						texts = append(texts, line.(string))
					}
				case map[string]any:
					for name, text := range value {
						if text, ok := text.(string); ok {
							texts = append(texts, name+"="+text)
						}
					}
				}
			}
		case []any:
			for _, one := range node {
				walk(one)
			}
		}
	}
	for part := range strings.SplitSeq(string(content), "\n---\n") {
		var document any
		if err := yaml.UnmarshalStrict([]byte(part), &document); err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		walk(document)
	}
	return texts
}

// The action and the GitLab job download a release, verify it, and run the user's command with flags that there are.
// Here curl copies from a directory, and the program in the release writes down how it was called.
func TestPipelines(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ job, key, variables, example string }{
		{"action.yml", "run", "env", "github-actions.yml"},
		{"gitlab.yml", "script", "variables", "gitlab-ci.yml"},
	} {
		// ci_github_test.go tests the step that packs the evidence, which needs an output of the step before it.
		packs := func(step string) bool { return strings.Contains(step, "tar --create") }
		script := strings.Join(slices.DeleteFunc(valuesOf(t, c.job, c.key), packs), "\n")
		environment := func(command string) (env []string) {
			inputs := strings.NewReplacer("${{ inputs.version }}", "v1.2.3", "$[[ inputs.version ]]", "v1.2.3",
				"${{ inputs.command }}", command, "$[[ inputs.command ]]", command)
			for _, variable := range valuesOf(t, c.job, c.variables) {
				env = append(env, inputs.Replace(variable))
			}
			// On GitLab the variables of a project win over those of a job.
			return append(env, "VERSION=of-the-project", "COMMAND=of-the-project")
		}
		commands := valuesOf(t, c.example, "command")
		if len(commands) != 1 {
			t.Fatalf("%s has the commands %q", c.example, commands)
		}
		const sound = "sha256sum *.tar.gz >SHA256SUMS"
		const block = "run etcd-snapshot-restore \\\n  --runbook ./restore.sh # as `command: |` gives it\n"
		for _, command := range append(commands, block, "rehearse 's3://backups/etcd/' --max-age 26h\n", "report merge shards",
			"test", "chaos --for 1h", "policy nightly.yaml") {
			call, out, err := runJob(t, script, environment(command), sound)
			if err != nil || !slices.Contains(call, "--junit") || call[0] != strings.Fields(command)[0] {
				t.Fatalf("%s with %q called firedrill %v: %v\n%s", c.job, command, call, err, out)
			}
			checkCall(t, c.job, call)
			if call[0] == "run" && (!slices.Contains(call, "--runbook") || !slices.Contains(call, "--out")) {
				t.Errorf("%s: firedrill %v lacks the runbook, or keeps evidence where the runbook lies", c.job, call)
			}
		}
		if _, out, err := runJob(t, script, append(environment(block), "CODE=2"), sound); err == nil || err.Error() != "exit status 2" {
			t.Errorf("%s ends with %v after an inconclusive drill:\n%s", c.job, err, out)
		}
		if call, out, err := runJob(t, script, environment(commands[0]), "sha256sum *.tar.gz | tr 0-9 1-90 >SHA256SUMS"); err == nil || call != nil {
			t.Errorf("%s runs a release with another checksum:\n%s", c.job, out)
		}
	}
}

// runJob runs the script of a job as a runner does, and returns the arguments that firedrill got.
func runJob(t *testing.T, script string, env []string, checksums string) (call []string, out []byte, err error) {
	t.Helper()
	dir := t.TempDir()
	for _, name := range []string{"bin", "release", "checkout", "temp"} {
		if err := os.Mkdir(filepath.Join(dir, name), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	const release = `cd "$DIR/release"
printf '%s\n' '#!/bin/sh' 'printf "%s\n" "$@" >"$DIR/call"' 'exit "${CODE:-0}"' >firedrill
printf '%s\n' '#!/bin/sh' 'for url; do case $url in https:*/v1.2.3/*) cp "$DIR/release/${url##*/}" . ;; esac; done' >"$DIR/bin/curl"
chmod +x firedrill "$DIR/bin/curl"
for arch in amd64 arm64; do tar -czf firedrill-linux-$arch.tar.gz firedrill; done
`
	shell := exec.CommandContext(t.Context(), "bash", "-eo", "pipefail", "-c", release+checksums+"\ncd \"$DIR/checkout\"\n"+script)
	temp := filepath.Join(dir, "temp")
	shell.Env = append(append(os.Environ(), env...), "DIR="+dir, "TMPDIR="+temp,
		"PATH="+filepath.Join(dir, "bin")+":"+filepath.Join(temp, "firedrill-bin")+":"+os.Getenv("PATH"),
		"RUNNER_TEMP="+temp, "GITHUB_PATH="+filepath.Join(dir, "path"), "GITHUB_OUTPUT="+filepath.Join(dir, "output"), "GITHUB_STEP_SUMMARY="+filepath.Join(dir, "summary"),
		"CI_PROJECT_DIR="+filepath.Join(dir, "checkout"))
	out, err = shell.CombinedOutput()
	if got, err := os.ReadFile(filepath.Join(dir, "call")); err == nil {
		call = strings.Split(strings.TrimSpace(string(got)), "\n")
	}
	return call, out, err
}

// checkCall holds a call of firedrill to the commands, flags and scenarios that there are.
func checkCall(t *testing.T, file string, call []string) {
	t.Helper()
	a := &app{scenarios: scenarios.All}
	c, rest, err := a.command().Find(call)
	if err != nil {
		t.Errorf("%s: firedrill %v: %v", file, call, err)
		return
	}
	if err := c.ParseFlags(rest); err != nil {
		t.Errorf("%s: firedrill %v: %v", file, call, err)
	}
	if c.Name() != "run" {
		return
	}
	for _, name := range c.Flags().Args() {
		if _, err := a.named(name); err != nil {
			t.Errorf("%s: firedrill %v: %v", file, call, err)
		}
	}
}

func TestWorkflowOfInitBuildsFiredrillAndSaysWhatItNeeds(t *testing.T) {
	const workflow = "../../harness/cli/internal/plan/planfile/example/github.yml"
	const variable = "FIREDRILL_REPOSITORY"
	if s, code := withDisasters(t, "init "+t.TempDir()); code != exitHeld || !strings.Contains(s.stdout.String()+s.stderr.String(), variable) {
		t.Errorf("init exits with %d, want 0 and a line about %s:\n%s%s", code, variable, s.stdout.String(), s.stderr.String())
	}
	for _, action := range valuesOf(t, workflow, "uses") {
		if !strings.HasPrefix(action, "actions/") {
			t.Errorf("the workflow uses %s, want only GitHub's own actions", action)
		}
	}
	// The source is a Makefile that copies the program of runJob.
	const checkout = `mkdir .firedrill
printf 'build:\n\tmkdir bin && cp "$$DIR/release/firedrill" bin/\n' >.firedrill/Makefile
: >"$GITHUB_PATH"
`
	script := checkout + strings.Join(valuesOf(t, workflow, "run"), "\nPATH=$(cat \"$GITHUB_PATH\"):$PATH\n")
	if call, out, err := runJob(t, script, []string{"SOURCE="}, ""); err == nil || call != nil || !strings.Contains(string(out), variable) {
		t.Errorf("without %s the job ends with %v, want a failure that names it:\n%s", variable, err, out)
	}
	call, out, err := runJob(t, script, []string{"SOURCE=team/firedrill"}, "")
	if err != nil || len(call) == 0 || call[0] != "test" {
		t.Fatalf("the job called firedrill %v, want test: %v\n%s", call, err, out)
	}
	checkCall(t, workflow, call)
}

func TestGitLabJobBuildsFiredrillAndSaysWhatItNeeds(t *testing.T) {
	skipWithoutGit(t)
	const job = "gitlab-dind.yml"
	// The source is a Makefile that copies the program of runJob.
	const server = `export CI_PROJECT_PATH=team/plan CI_REPOSITORY_URL=$DIR/team/plan.git
copy=$DIR/team/firedrill.git
git init --quiet "$copy"
printf 'build:\n\tmkdir bin && cp "$$DIR/release/firedrill" bin/\n' >"$copy/Makefile"
git -C "$copy" add Makefile
git -C "$copy" -c user.name=test -c user.email=test@example.org commit --quiet --no-gpg-sign --message source
`
	script := server + strings.Join(valuesOf(t, job, "script"), "\n")
	if call, out, err := runJob(t, script, nil, ""); err == nil || call != nil || !strings.Contains(string(out), "FIREDRILL_REPOSITORY") {
		t.Errorf("without its variable the job ends with %v, want a failure that names it:\n%s", err, out)
	}
	call, out, err := runJob(t, script, []string{"FIREDRILL_REPOSITORY=team/firedrill", "CODE=2"}, "")
	if err == nil || err.Error() != "exit status 2" || len(call) == 0 || call[0] != "test" {
		t.Fatalf("the job called firedrill %v and ended with %v, want test and its status 2:\n%s", call, err, out)
	}
	checkCall(t, job, call)
}
