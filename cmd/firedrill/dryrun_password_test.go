package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

const unmaskableWarning = "too common a word to mask"

func TestOnlyADryRunWarnsOfAPasswordThatCannotBeMasked(t *testing.T) {
	t.Setenv("DOCKER_HOST", "unix://"+filepath.Join(t.TempDir(), "none"))
	p := newPlanApp(t)
	isSilent := func(line string) {
		t.Helper()
		p.call(line, exitHeld)
		if got := p.stdout.String() + p.stderr.String(); strings.Contains(strings.Join(strings.Fields(got), " "), unmaskableWarning) {
			t.Errorf("%s: got %q, want no warning about a password", line, got)
		}
	}

	writeInput(t, "runbooks/.env", "DB_PASSWORD=Zq3-random\n")
	isSilent("test data-lost --dry-run")

	writeInput(t, "runbooks/.env", "DB_PASSWORD=root\n")
	p.call("test data-lost --dry-run", exitHeld, unmaskableWarning, "It is in .env")
	isSilent("test data-lost")
}

func TestADryRunWarnsOfAPasswordOfALocalRunbook(t *testing.T) {
	p := newPlanApp(t)
	t.Chdir(t.TempDir())
	if err := os.WriteFile("restore.sh", []byte("#!/bin/sh\nPASSWORD=root\nfiredrill host stop m1\n"), 0o700); err != nil {
		t.Fatal(err)
	}
	p.call("run data-lost --runbook restore.sh --runtime process --allow-unsafe-runbook --dry-run", exitHeld, unmaskableWarning, "restore.sh")
}
