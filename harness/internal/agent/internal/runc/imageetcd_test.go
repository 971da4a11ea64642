//go:build linux

package runc

import (
	"errors"
	"os"
	"testing"
)

func TestALinkInAnImageCannotLeadToTheHost(t *testing.T) {
	host := t.TempDir()
	root := host + "/image"
	err := errors.Join(
		os.Mkdir(root, 0o755),
		os.WriteFile(host+"/outside", []byte("\x7fELF"), 0o755),
		os.WriteFile(root+"/inside", []byte("\x7fELF"), 0o755),
		os.WriteFile(root+"/script", []byte("#!/bin/sh"), 0o755),
		os.Symlink("/inside", root+"/link"),
		os.Symlink(host+"/outside", root+"/absolute"),
		os.Symlink("../outside", root+"/relative"),
	)
	if err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]string{"/link": root + "/inside", "/script": "", "/absolute": "", "/relative": ""} {
		if got := binaryIn(root, name); got != want {
			t.Errorf("%s: got %q, want %q", name, got, want)
		}
	}
}
