package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"mvdan.cc/sh/v3/shell"

	"github.com/etcd-firedrill/firedrill/harness/cli/internal/plan/salts"
	"github.com/etcd-firedrill/firedrill/harness/text/lazyregexp"
)

const helpForMac = "`firedrill help mac`"

// These refusals are not compiled on Linux, or never happen there, so the test reads their source.
func TestRefusalsOnAMacPointToTheManual(t *testing.T) {
	for _, file := range []string{
		"fixtures/embedded/static.go", "harness/container/other.go", "harness/internal/wire/operator/other.go", "harness/process/other.go",
		"harness/internal/system/port/port_other.go", "harness/cli/internal/download/kubernetes.go",
	} {
		if !strings.Contains(fileText(t, "../../"+file), helpForMac) {
			t.Errorf("%s: got no mention of %s, want one in its refusal", file, helpForMac)
		}
	}
	newPlanApp(t).call("help mac", exitHeld, "docker run --rm")
}

var dockerRunOfDrill = lazyregexp.New(`(?m)^docker run (?:.*\\\n)*.* firedrill test.*`)

func TestAPassFromTheManualsContainerCountsOnAMac(t *testing.T) {
	line := dockerRunOfDrill.FindString(fileText(t, "../../cmd/firedrill/manual/01-start.md"))
	s, setPassword := newSecretApp(t, strongSalt, "runbooks/restore.sh")
	setPassword("Winter24")
	s.commit()
	t.Setenv("HOME", t.TempDir())
	ofMac := filepath.Join(os.Getenv("HOME"), "Library/Application Support/firedrill/salt") // see os.UserConfigDir
	args, err := shell.Fields(line, nil)
	s.must(err)

	// The image has no git, and its home directory is /. Only the files in a volume outlast the container.
	t.Setenv("PATH", t.TempDir())
	t.Setenv("HOME", "/")
	t.Setenv("XDG_CONFIG_HOME", "")
	s.changeMachine()
	for _, arg := range args {
		source, target, isVolume := strings.Cut(arg, ":")
		if below, isInside := strings.CutPrefix(salts.PrivateFile(), target+"/"); isVolume && isInside {
			s.saltFile = filepath.Join(source, below)
		}
	}
	s.call("test", exitHeld, "git is missing", helpForMac)

	s.saltFile = ofMac
	s.call("status", exitInconclusive, "1 of 1 drill passed and current")
}
