//go:build linux

package container

import (
	"bytes"
	"context"
	"fmt"
	"slices"
)

// whyUnportable explains why the etcd binaries in a container's dirs cannot be used on a Debian host, or returns "". See
// layout.ImageConfig.Unportable.
func (e *engine) whyUnportable(ctx context.Context, id string, dirs []string) (string, error) {
	heads := map[string][]byte{}
	for _, name := range etcdPrograms {
		at, err := e.lookPath(ctx, id, dirs, name)
		if err == nil && at != "" {
			heads[name], err = e.copyHead(ctx, id, at, headSize)
		}
		if err != nil {
			return "", fmt.Errorf("read %s: %w", name, err)
		}
	}
	return unportableProgram(heads), nil
}

// unportableProgram describes the first etcd binary that is missing or that Debian cannot run. heads maps each binary's name to
// its first bytes.
func unportableProgram(heads map[string][]byte) string {
	for _, name := range etcdPrograms {
		head, exists := heads[name]
		switch {
		case !exists && slices.Contains(neededPrograms, name):
			return "it has no " + name + " for the hosts"
		case bytes.Contains(head, []byte("/ld-musl-")):
			return "its " + name + " needs musl, which the hosts lack"
		case name != "etcd" && bytes.HasPrefix(head, []byte("#!")):
			return "its " + name + " is a script, which the hosts cannot run"
		}
	}
	return ""
}

// headSize is how many bytes of a binary are read. Linkers put the dynamic loader's path in the first memory page, which is at
// most 64 KiB.
const headSize = 64 << 10
