//go:build linux

package container

import (
	"bytes"
	"context"
	"fmt"
	"slices"
)

// whyUnportable returns layout.ImageConfig.Unportable for the programs in these directories of a container.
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

// unportableProgram describes the first of etcd's programs that Debian cannot run, or that is missing. It takes their first bytes.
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

// headSize covers the path of a program's dynamic loader, which linkers put into the first page. Pages have up to 64 KiB.
const headSize = 64 << 10
