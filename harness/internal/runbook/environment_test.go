package runbook

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/password"
)

func TestWrongVariablesAreRefusedWithoutTheirValues(t *testing.T) {
	for pair, want := range map[string]string{
		"hunter22":                 "entry 2 is neither NAME nor NAME=VALUE",
		"a hunter22":               "entry 2 is neither NAME nor NAME=VALUE",
		"=hunter22":                "entry 2 is neither",
		"A-B=hunter22":             "entry 2 is neither",
		"ab+hunter22/ef==":         "entry 2 is neither",
		"Xk9hunter22Qz7Lp2Rt4Wm==": "entry 2 is neither",
		"Xk9hunter22Qz7Lp2Rt4WmA=": "entry 2 is neither",
		"BASH_ENV=hunter22":        "BASH_ENV is reserved",
		"FIREDRILL_BY=hunter22":    "FIREDRILL_BY is reserved",
		"A=hunter22\x00":           "NUL",
	} {
		err := checkEnvironment([]string{"sound=", pair})
		if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "hunter22") {
			t.Errorf("%q: got %v, want an error with %q and without the value", pair, err, want)
		}
	}
}

func TestUnusualNamesAndValuesAreAccepted(t *testing.T) {
	env := []string{"Node123=", "MyEtcdHost1=", "backup_host2024=", "Etcd3Host1=db-1", "KEY=aHVudGVyMjI=", "ETCD_V3_API=", "SIGN=="}
	if err := checkEnvironment(env); err != nil {
		t.Errorf("got %v for %q, want no error", err, env)
	}
}

func loadWithOptions(t *testing.T, o Options) (*Runbook, error) {
	t.Helper()
	file := filepath.Join(t.TempDir(), "restore.sh")
	if err := os.WriteFile(file, []byte("#!/bin/sh\ntrue\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	return Load(file, &layout.Cluster{}, o)
}

func TestVariablesWithoutValuesAreReadFromTheEnvironment(t *testing.T) {
	t.Setenv("CUSTOMER", "marmalade=1")
	r, err := loadWithOptions(t, Options{Env: []string{"NEVER_SET", "CUSTOMER", "NEVER_SET=typed", "EMPTY="}})
	if err != nil {
		t.Fatal(err)
	}
	if got, want := r.Options.Env, []string{"CUSTOMER=marmalade=1", "NEVER_SET=typed", "EMPTY="}; !slices.Equal(got, want) {
		t.Errorf("got the variables %q, want %q", got, want)
	}
}

func TestUnsetAndEmptyVariablesAreRefused(t *testing.T) {
	t.Setenv("EMPTY", "")
	_, err := loadWithOptions(t, Options{Env: []string{"NEVER_SET", "EMPTY"}})
	if want := "no value is set for NEVER_SET and EMPTY"; err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("got %v, want an error with %q", err, want)
	}
}

func TestSecretsAmongVariablesAndInputAreLearned(t *testing.T) {
	t.Setenv("CUSTOMER", "marmalade")
	for maskValues, want := range map[bool]string{false: "*** in springfield by periwinkle", true: "*** in *** by ***"} {
		r, err := loadWithOptions(t, Options{Env: []string{"CUSTOMER", "REGION=springfield"}, Input: []string{"periwinkle"}, MaskValues: maskValues})
		if err != nil {
			t.Fatal(err)
		}
		var m password.Masker
		r.LearnSecrets(&m)
		if got := m.Known("marmalade in springfield by periwinkle"); got != want {
			t.Errorf("with MaskValues %v: got %q, want %q", maskValues, got, want)
		}
	}
}
