package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/etcd-firedrill/firedrill/fixtures/embedded"
	"github.com/etcd-firedrill/firedrill/fixtures/testdata/needs"
	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/console"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/option"
	"github.com/etcd-firedrill/firedrill/harness/cli/internal/runtimes"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
	"github.com/etcd-firedrill/firedrill/reports"
	"github.com/etcd-firedrill/firedrill/scenarios"
)

// pairTable is a golden file with each pair of some options, for each of some commands. An option is a flag, a variable
// (NAME=VALUE), or a key of the plan (KEY: VALUE).
type pairTable struct {
	name     string
	commands []string
	options  []string
}

const (
	pairsOfRun     = "run quorum-lost --seed 1 --cluster systemd --runbook own/restore.sh"
	pairsOfTest    = "test --seed 1"
	pairsOfGameDay = "gameday etcd-snapshot-restore --seed 1"
	pairsOfPolicy  = "policy --interval 5s --sizes 1MiB"
)

var pairTables = []pairTable{
	{
		name:     "drills",
		commands: []string{pairsOfRun, "gameday quorum-lost --seed 1 --cluster systemd", pairsOfPolicy + " --cluster systemd --runbook own/restore.sh"},
		options: []string{
			"--victim m1", "--victim each", "--complication backup-damaged", "--complication all", "--interrupt 1", "--interrupt every-step",
			"--twice", "--repeat 2", "--shard 1/2", "--keep", "--rto 7s", "--within 9m", "--strict", "--arg {survivor}",
		},
	},
	{
		name:     "plan",
		commands: []string{pairsOfTest},
		options: []string{
			"victim: m1", "victim: each", "complication: backup-damaged", "complication: all", "interrupt: 1", "twice: true",
			"--repeat 2", "--shard 1/2", "--keep", "max-outage: 7s", "--rto 8s", "within: 9m", "strict: false", "arg: '{survivor}'",
			"preload-keys: 5", "preload-from: backup.db", "expect-members: m1",
		},
	},
	{
		name:     "recovery",
		commands: []string{"run etcd-snapshot-restore --seed 1", pairsOfGameDay, pairsOfPolicy + " --procedures etcd-snapshot-restore"},
		options: []string{
			"--cluster systemd", "--runbook own/restore.sh", "--on m1", "--expect-loss none", "--allow-unsafe-runbook", "--skip-step 1", "--twice",
			"--preload-keys 5", "--preload-from backup.db", "--store backups", "--s3-endpoint http://127.0.0.1:1", "--within -1s",
		},
	},
	{
		name:     "search",
		commands: []string{"chaos"},
		options:  []string{"--replay schedule.yaml", "--for 10m", "FIREDRILL_FOR=1m", "--seed 1", "--shard 1/2", "--repeat 2", "FIREDRILL_REPEAT=2"},
	},
	{
		name:     "hosts",
		commands: pairsOfEveryCommand,
		options: []string{
			"--runtime process", "--runtime container", "--runtime kubernetes", "--cluster systemd", "--base-image debian", "FIREDRILL_BASE_IMAGE=debian",
			"--image etcd", "--etcd-bin bin", "--etcd-version BUILT-IN", "--etcd-mirror http://127.0.0.1:1", "--namespace drills",
		},
	},
	{
		name:     "kubernetes",
		commands: []string{"run etcd-snapshot-restore --seed 1", pairsOfTest, pairsOfGameDay, "rehearse backup.db"},
		options: []string{
			"--kubernetes", "--kubernetes-bin bin", "FIREDRILL_KUBERNETES_BIN=bin", "--kubernetes-version 1.34.1", "FIREDRILL_KUBERNETES_VERSION=1.34.1",
			"--kubernetes-mirror http://127.0.0.1:1", "--kube-controller-manager-arg v=2",
		},
	},
}

var pairsOfEveryCommand = []string{
	"run etcd-snapshot-restore --seed 1", pairsOfTest, pairsOfGameDay, "chaos --seed 1", pairsOfPolicy + " --procedures etcd-snapshot-restore", "rehearse backup.db",
}

const pairTableHeading = `# Written by: go test ./harness/cli -run TestEveryPairOfOptions -update
# Each drill has its place in the batch, its limits, and the flags that its command to run again adds.
# A pair is left out if it is refused in the same words as one of its options alone.
`

func TestEveryPairOfOptions(t *testing.T) {
	needs.Declare(t, needs.CPU)
	dir, err := filepath.Abs("testdata/options")
	if err != nil {
		t.Fatal(err)
	}
	enterPairsDirectory(t)
	for _, table := range pairTables {
		text := pairTableHeading
		for _, command := range table.commands {
			text += "\n== " + command + "\n" + pairRows(t, command, table.options)
		}
		compareGolden(t, filepath.Join(dir, table.name+".txt"), text, "run this test with -update")
	}
}

// enterPairsDirectory changes to a new directory with the files that the options name. No Docker engine answers there.
func enterPairsDirectory(t *testing.T) {
	dir := t.TempDir()
	t.Chdir(dir)
	t.Setenv("DOCKER_HOST", "unix://"+filepath.Join(dir, "none"))
	t.Setenv("FIREDRILL_CONFIG", os.DevNull)
	t.Setenv("GITHUB_ACTIONS", "")
	writeInput(t, "own/restore.sh", "#!/bin/sh\nexit 1\n")
	writeInput(t, "backup.db", "backup")
	writeInput(t, "schedule.yaml", "seed: 1\nmembers: 3\nevents:\n  - defragment m1\n")
}

func writeInput(t *testing.T, name, text string) {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(name, []byte(text), 0o755); err != nil {
		t.Fatal(err)
	}
}

// pairRows returns the results of a command with each option, and with each pair.
func pairRows(t *testing.T, command string, options []string) string {
	var rows strings.Builder
	add := func(title, result string) {
		fmt.Fprintf(&rows, "%s\n    %s\n", title, strings.ReplaceAll(result, "\n", "\n    "))
	}

	var known []string
	alone := map[string]string{}
	for _, option := range options {
		alone[option] = resultWith(t, command, option)
		if strings.Contains(alone[option], "there is no flag") || strings.Contains(alone[option], "there is no key") {
			add(option, "unknown")
			continue
		}
		known = append(known, option)
		add(option, alone[option])
	}

	for i, first := range known {
		for _, second := range known[i+1:] {
			if strings.Fields(first)[0] == strings.Fields(second)[0] {
				continue
			}
			result := resultWith(t, command, first, second)
			sameAsAlone := result == alone[first] || result == alone[second]
			if !sameAsAlone || !strings.HasPrefix(result, "refused") {
				add(first+", "+second, result)
			}
		}
	}
	return rows.String()
}

// unwritableFile stops a command after it has accepted its options, and before it downloads or builds anything.
const unwritableFile = "/dev/null/stop"

// resultWith returns the drills of a command with these options, or its refusal. No drill really runs.
func resultWith(t *testing.T, command string, options ...string) string {
	args := strings.Fields(command)
	plan := "cluster: systemd\ndisasters:\n  quorum-lost:\n    runbook: own/restore.sh\n"
	for _, option := range options {
		switch {
		case strings.HasPrefix(option, "--"):
			args = append(args, strings.Fields(strings.ReplaceAll(option, "BUILT-IN", embedded.Version))...)
		case strings.HasPrefix(option, "FIREDRILL_"):
			name, value, _ := strings.Cut(option, "=")
			t.Setenv(name, value)
			defer os.Unsetenv(name)
		default:
			plan += "    " + option + "\n"
		}
	}
	if args[0] == "test" {
		writeInput(t, "firedrill.yaml", plan)
		defer os.Remove("firedrill.yaml")
	}

	searches := args[0] == "chaos" && !slices.Contains(args, "--replay")
	measures := args[0] == "policy" || args[0] == "rehearse"
	if searches || measures || slices.Contains(args, "--kubernetes") {
		args = append(args, "--junit", unwritableFile)
	}

	var drills []string
	var stderr strings.Builder
	a := newRecordingApp(&stderr, func(sc harness.Scenario, o drill.Options) { drills = append(drills, describeDrill(command, sc, o)) })
	code := a.execute(t.Context(), args)

	_, refusal, _ := strings.Cut(stderr.String(), "firedrill: ")
	result := "accepted"
	if code == exitBroke && !strings.HasPrefix(refusal, "--junit") {
		result = "refused: " + strings.TrimSpace(refusal)
		expectUsableHints(t, args, refusal)
	} else if len(drills) > 0 {
		result = strings.Join(drills, "\n")
	}
	return strings.ReplaceAll(result, embedded.Version, "BUILT-IN")
}

// flagInHint matches a flag, or the rest of a hint that names a command of its own.
var flagInHint = regexp.MustCompile(`firedrill .*|--([\w-]+)`)

// expectUsableHints fails if a hint asks for a flag that its command lacks.
func expectUsableHints(t *testing.T, args []string, refusal string) {
	t.Helper()
	_, hints := hint.Cut(refusal)
	for _, found := range flagInHint.FindAllStringSubmatch(hints, -1) {
		name := found[1]
		if name == "" || name == "help" || slices.Contains(args, "--"+name) {
			continue
		}
		if !option.Named(name).Commands.Has(option.Command(args[0])) {
			t.Errorf("%v: got the hint %q, want none with --%s, which the command lacks", args, hints, name)
		}
	}
}

// newRecordingApp returns an app whose drills hold at once. It passes each to record, and those of a policy as they are validated.
func newRecordingApp(stderr io.Writer, record func(harness.Scenario, drill.Options)) *app {
	return &app{
		console:   console.Console{Out: io.Discard, Err: stderr},
		scenarios: func() []harness.Scenario { return slices.Clone(documentedScenarios()) },
		disasters: scenarios.Disasters(),
		runtime:   func(context.Context, runtimes.Options) (harness.Runtime, string, error) { return nowhere{}, "", nil },
		validate: func(sc harness.Scenario, o drill.Options) error {
			if o.Complication.Needs() != (harness.Faultable{}) {
				return errors.New("not every machine supports it")
			}
			if o.BackupEvery > 0 {
				record(sc, o)
			}
			return drill.Validate(sc, o)
		},
		run: func(_ context.Context, _ harness.Runtime, sc harness.Scenario, o drill.Options) (reports.Report, error) {
			record(sc, o)
			return reports.Report{Schema: 1, Scenario: sc.Name, Verdict: harness.Held}, nil
		},
	}
}

var documentedScenarios = sync.OnceValue(scenarios.All)

// describeDrill returns a drill as one line, without the flags that the table's command has anyway.
func describeDrill(command string, sc harness.Scenario, o drill.Options) string {
	line := "drill"
	if b := o.Batch; b != nil {
		line += fmt.Sprintf(" %d of %d", b.Drill, len(b.Scenarios)*b.Repeat)
	}
	note := func(applies bool, format string, args ...any) {
		if applies {
			line += ", " + fmt.Sprintf(format, args...)
		}
	}
	for _, promise := range sc.Promises {
		outage, isLimit := promise.(check.OutageWithinLimit)
		note(isLimit, "outage %v", outage.Limit)
	}
	note(o.Within != 0, "within %v", o.Within)
	note(o.Strict, "strict")
	note(o.Keep, "kept")
	note(o.EachVictim, "varied")
	note(o.Runbook.Args != nil, "arguments %v", o.Runbook.Args)

	for _, flag := range strings.Split(" "+strings.Join(o.Flags, " "), " --")[1:] {
		isUsual := strings.Contains(command, flag) || flag == "runtime process"
		ofPlan := command == pairsOfTest && strings.Contains(pairsOfRun, flag)
		if !isUsual && !ofPlan {
			line += " --" + flag
		}
	}
	return line
}
