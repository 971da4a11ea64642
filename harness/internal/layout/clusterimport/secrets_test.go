//go:build linux

package clusterimport

import (
	"strings"
	"testing"
)

func TestImportListsTheLinesThatStillLookSecret(t *testing.T) {
	const unknown = "q7Xk2Lp9" + "Vd4mZr8T"
	const script = "#!/bin/sh\nS3_KEY=\"prod/etcd-$(date +%F).db\"\nzip -P sesame a.zip a\nupload " + unknown + "\n"
	fakeNodes(t, podNode+"-- a/opt/backup --\n"+script+"-- b/opt/backup --\n"+script+
		"-- a/etc/kubernetes/manifests/vip.yaml --\nenv:\n- name: bgp_peers\n  value: 192.0.2.1:65000:sesame:false\n")
	text, err := run(t, Options{Add: []string{"/opt/backup"}}, "a", "b")
	must(t, err)
	wantIn(t, text, "a, b: /opt/backup:3: a secret was replaced", "vip.yaml:3: a secret was replaced", "before you commit the files:\n  a, b: /opt/backup:4\n\n")
	if strings.Contains(text, unknown) || strings.Contains(text, "sesame") {
		t.Errorf("got a secret in the output:\n%s", text)
	}
	if got, want := content("out/b/opt/backup"), strings.Replace(script, "sesame", "REDACTED", 1); got != want {
		t.Errorf("got the copy %q, want %q", got, want)
	}
}

func TestImportListsNoLineOfOrdinaryFiles(t *testing.T) {
	fakeNodes(t, unitNode)
	text, err := run(t, Options{}, "a")
	must(t, err)
	if strings.Contains(text, "may still contain secrets") {
		t.Errorf("got a list of suspect lines, want none:\n%s", text)
	}
}
