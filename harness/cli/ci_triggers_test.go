package cli

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/etcd-firedrill/firedrill/fixtures/testdata/needs"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/planfile"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

// githubTriggers is the part of a workflow that decides when it runs.
type githubTriggers struct {
	On          map[string]any `json:"true"` // YAML 1.1 reads the key "on" as a boolean
	Concurrency struct {
		Group  string
		Cancel bool `json:"cancel-in-progress"`
	}
}

func triggersOf(t *testing.T, file string) (triggers githubTriggers) {
	t.Helper()
	if err := yaml.Unmarshal(readStored(t, file), &triggers); err != nil {
		t.Fatalf("%s: %v", file, err)
	}
	return triggers
}

// paths returns the path filter of an event.
func (g githubTriggers) paths(event string) (patterns []string) {
	filters, _ := g.On[event].(map[string]any)
	list, _ := filters["paths"].([]any)
	for _, pattern := range list {
		patterns = append(patterns, pattern.(string))
	}
	return patterns
}

func TestWorkflowOfInitRunsOnlyForTheFilesOfItsPlan(t *testing.T) {
	needs.Declare(t, needs.CPU)
	for _, c := range []struct {
		command  string
		cluster  string // a directory that exists before the command
		workflow string
		want     []string // without the workflow itself
	}{
		{"init", "", "firedrill.yml", []string{"firedrill.yaml", "runbooks/**", "cluster/**"}},
		{"init ops/db", "", "firedrill-ops-db.yml", []string{"ops/db/firedrill.yaml", "ops/db/runbooks/**", "ops/db/cluster/**"}},
		{"init --cluster systemd", "", "firedrill.yml", []string{"firedrill.yaml", "runbooks/**"}},
		{"init --cluster ./nodes", "nodes", "firedrill.yml", []string{"firedrill.yaml", "runbooks/**", "nodes/**"}},
		{"init db --cluster ./ops/nodes", "ops/nodes", "firedrill-db.yml", []string{"db/firedrill.yaml", "db/runbooks/**", "ops/nodes/**"}},
		{"init --cluster ../outside", "../outside", "firedrill.yml", []string{"firedrill.yaml", "runbooks/**"}},
		{"init --cluster ./!c++[1]", "!c++[1]", "firedrill.yml", []string{"firedrill.yaml", "runbooks/**", `\!c\+\+\[1]/**`}},
	} {
		t.Run(c.command, func(t *testing.T) {
			t.Chdir(newRepository(t))
			if c.cluster != "" {
				if err := layout.Write(c.cluster, planfile.ExampleCluster); err != nil {
					t.Fatal(err)
				}
			}
			if s, code := withDisasters(t, c.command); code != exitHeld {
				t.Fatalf("got exit code %d, want 0: %s", code, &s.stderr)
			}

			workflow := ".github/workflows/" + c.workflow
			triggers := triggersOf(t, workflow)
			if got, want := triggers.paths("pull_request"), slices.Concat(c.want, []string{workflow}); !slices.Equal(got, want) {
				t.Errorf("got the paths %q, want %q", got, want)
			}
			if got, want := slices.Sorted(maps.Keys(triggers.On)), []string{"pull_request", "schedule", "workflow_dispatch"}; !slices.Equal(got, want) {
				t.Errorf("got the events %q, want %q", got, want)
			}
			for _, pattern := range c.want {
				name := strings.ReplaceAll(strings.TrimSuffix(pattern, "/**"), `\`, "")
				if _, err := os.Stat(name); err != nil {
					t.Errorf("the path %q matches no file: %v", pattern, err)
				}
			}
		})
	}
}

func TestInitFromNodesRefusesAnotherWorkflowBeforeItImports(t *testing.T) {
	t.Chdir(newRepository(t))
	t.Setenv("PATH", t.TempDir()) // without ssh, an import would fail with another error
	const workflow = ".github/workflows/firedrill.yml"
	if err := os.MkdirAll(filepath.Dir(workflow), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(workflow, []byte("edited"), 0o600); err != nil {
		t.Fatal(err)
	}
	s, code := withDisasters(t, "init --from db-1")
	if got := strings.Join(strings.Fields(s.stderr.String()), " "); code != exitBroke || !strings.Contains(got, workflow+" already exists") {
		t.Errorf("got exit code %d and %q, want %d and an error about %s", code, got, exitBroke, workflow)
	}
}

// Without one of these in its group, a run would cancel that of another plan, of the schedule, or of another pull request.
func TestGitHubWorkflowsCancelOnlySupersededRuns(t *testing.T) {
	for _, file := range []string{"internal/plan/planfile/example/github.yml", "../../fixtures/ci/github-actions.yml"} {
		concurrency := triggersOf(t, file).Concurrency
		for _, part := range []string{"${{ github.workflow }}", "${{ github.event_name }}", "${{ github.ref }}"} {
			if !concurrency.Cancel || !strings.Contains(concurrency.Group, part) {
				t.Errorf("%s: got the concurrency %+v, want cancel-in-progress, and %s in the group", file, concurrency, part)
			}
		}
	}
}

func TestGitLabJobsRunOnlyForTheirFiles(t *testing.T) {
	for file, want := range map[string][]string{
		"gitlab-ci.yml":   {"restore.sh", ".gitlab-ci.yml"},
		"gitlab-dind.yml": {planfile.Name, "runbooks/**/*", planfile.ClusterDir + "/**/*", ".gitlab-ci.yml"},
	} {
		var pipeline struct {
			Firedrill struct {
				Rules []struct {
					If      string
					Changes struct {
						Paths     []string
						CompareTo string `json:"compare_to"`
					}
					Interruptible bool
				}
			}
		}
		if err := yaml.Unmarshal(readStored(t, "../../fixtures/ci/"+file), &pipeline); err != nil {
			t.Fatalf("%s: %v", file, err)
		}
		rules := pipeline.Firedrill.Rules
		if len(rules) != 2 || !strings.Contains(rules[0].If, `"schedule"`) {
			t.Fatalf("%s: got the rules %+v, want one for the schedule and one for changes", file, rules)
		}
		if push := rules[1]; !slices.Equal(push.Changes.Paths, want) || push.Changes.CompareTo == "" || !push.Interruptible {
			t.Errorf("%s: got the rule %+v, want the paths %q, compare_to and interruptible", file, push, want)
		}
	}
}
