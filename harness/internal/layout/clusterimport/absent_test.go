//go:build linux

package clusterimport

import (
	"testing"

	"github.com/etcd-firedrill/firedrill/fixtures/testdata/needs"
)

func TestAMissingFileIsRecognizedInAnyWording(t *testing.T) {
	needs.Declare(t, needs.CPU)
	for _, wording := range []string{"&", "& (os error 2)", "entity not found"} {
		t.Run(wording, func(t *testing.T) {
			importA(t, "-- a/says/wording --\ns/No such file or directory$/"+wording+"/\n")
			wantIn(t, content(copyOfA), "ETCD_NAME=a")
		})
	}
}

func TestAnotherErrorIsNotAMissingFile(t *testing.T) {
	for message, rewrite := range map[string]string{
		"Input/output error": "/manifests/s/No such file or directory$/Input\\/output error/",
		"invalid option":     "s/.*/invalid option/",
	} {
		t.Run(message, func(t *testing.T) {
			fakeNodes(t, memberNode("a")+"-- a/says/wording --\n"+rewrite+"\n")
			text, _ := run(t, Options{}, "a")
			wantIn(t, text, "failed with exit status", message)
			wantFiles(t, "out", "")
		})
	}
}
