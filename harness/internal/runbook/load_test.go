package runbook

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
)

func TestLoadChoosesTheInterpreterAndTheHosts(t *testing.T) {
	cluster := &layout.Cluster{Members: []layout.Member{{Host: "m1", Hostname: "db-a"}, {Host: "m2", Hostname: "db-b", Aliases: []string{"b.example"}}}}
	for _, tt := range []struct {
		name, text string
		o          Options
		want       string // a part of the command and the hosts, or of the error
	}{
		{"r", "true\n", Options{}, "[/bin/bash ./r] []"},
		{"r.sh", "#!/bin/bash -e\ntrue\n", Options{On: "each"}, "[/bin/bash -e ./r.sh] [m1 m2]"},
		{"r.sh", "#!/bin/sh -e\ntrue\n", Options{On: "b.example,m1"}, "[/bin/sh -e ./r.sh] [m1 m2]"},
		{"r", "\uFEFF#! /usr/bin/env python3\n", Options{On: "db-b"}, "[/usr/bin/env python3 ./r] [m2]"},
		{"r.py", "print()\r\n", Options{}, "[python3 ./r.py]"},
		{"r.YAML", "- hosts: all\n", Options{}, "[ansible-playbook ./r.YAML]"},
		{"r.sh", "#!/bin/bash\r\ntrue\r\n", Options{}, "r.sh:1: the line ends in CRLF"},
		{"r.sh", "true\n", Options{On: "m3"}, "--on: the cluster has no host m3"},
		{"r.sh", "true\n", Options{Section: "Restore"}, "require a Markdown runbook"},
		{"r.yml", "- hosts: all\n", Options{On: "m1"}, "r.yml is a playbook"},
		{"r.yml", "- hosts: all\n", Options{Input: []string{"yes"}}, "[ansible-playbook ./r.yml]"},
		{"r.md", "```console\n$ true\n$ ssh m7\n$ ls\n```\n", Options{}, "r.md:3: ssh logs in to m7, but the cluster has no such host"},
		{"r.md", "<!-- firedrill: skip -->\n```sh\nssh m1\n```\n```sh\nls\n```\n", Options{}, "page [ ]"},
		{"r.md", "<!-- firedrill: on=m9 -->\n```sh\ntrue\n```\n", Options{}, "r.md:3: the cluster has no host m9"},
	} {
		file := filepath.Join(t.TempDir(), tt.name)
		if err := os.WriteFile(file, []byte(tt.text), 0o600); err != nil {
			t.Fatal(err)
		}
		r, err := Load(file, cluster, tt.o)
		if err == nil {
			err = r.Refusal
		}
		got := fmt.Sprint(err)
		if err == nil {
			got = fmt.Sprint(r.Kind, r.Hosts)
			switch kind := r.Kind.(type) {
			case *Script:
				got = fmt.Sprint(kind.Argv, r.Hosts)
			case *Playbook:
				got = fmt.Sprint(kind.Argv)
			}
		}
		if !strings.Contains(got, tt.want) {
			t.Errorf("%s, %q: got %s, want %s", tt.name, tt.text, got, tt.want)
		}
	}
}
