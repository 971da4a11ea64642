package cli

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness/cli/internal/secrets"
	"github.com/etcd-firedrill/firedrill/harness/drill"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

func TestOnlySampleClustersWithPasswordsHaveASecret(t *testing.T) {
	settings, err := filepath.Glob("../../fixtures/clusters/*/cluster.yaml")
	if err != nil || len(settings) == 0 {
		t.Fatalf("got the clusters %v and %v, want some", settings, err)
	}
	withPasswords := []string{"auth", "compose-patroni", "cronjob", "patroni"}
	for _, file := range settings {
		o := drill.Options{Cluster: filepath.Dir(file)}
		_, files, err := layout.Checksums(nil, o.Cluster)
		if err != nil {
			t.Fatal(err)
		}
		got := secrets.InInputs(o, map[string][]string{o.Cluster: files.Names()}, nil)
		if want := slices.Contains(withPasswords, filepath.Base(o.Cluster)); got != want {
			t.Errorf("%s has a secret: got %t, want %t", o.Cluster, got, want)
		}
	}
}

func TestARunbookShowsWhichOfItsInputsAreSecret(t *testing.T) {
	file := filepath.Join(t.TempDir(), "restore.sh")
	if err := os.WriteFile(file, []byte("#!/bin/sh\netcdctl --user \"root:$WORD\" member list\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for variable, want := range map[string]bool{"WORD": false, "OTHER=Marble-Gate": false, "WORD=Marble-Gate": true} {
		o := drill.Options{RunbookName: file, Runbook: drill.RunbookOptions{Env: []string{variable}}}
		if got := secrets.InInputs(o, nil, nil); got != want {
			t.Errorf("%s is a secret: got %t, want %t", variable, got, want)
		}
	}
}

func TestTheUsersSettingsAreSearchedInsideALibrary(t *testing.T) {
	for name, want := range map[string]bool{
		"site-packages/.env":                              true,
		"ansible_collections/we/etcd/group_vars/all.yml":  true,
		"ansible_collections/we/etcd/tests/inventory":     false,
		"site-packages/ansible/plugins/inventory/yaml.py": false,
		".env/lib/site-packages/pg/example.cfg":           false,
		"node_modules/pg/example.env":                     false,
	} {
		dir := t.TempDir()
		file := filepath.Join(dir, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(file), 0o700), os.WriteFile(file, []byte("DB_PASSWORD='Marble-Gate'\n"), 0o600)); err != nil {
			t.Fatal(err)
		}
		if got := secrets.InInputs(drill.Options{}, map[string][]string{dir: {name}}, nil); got != want {
			t.Errorf("%s is searched: got %t, want %t", name, got, want)
		}
	}
}
