//go:build linux

package container

import (
	"archive/tar"
	"context"
	"errors"
	"fmt"
	"io"
)

// ensureImageWithEtcd returns the tag of a variant of the default host image, in which the binaries in dir replace the built-in
// etcd.
func (e *engine) ensureImageWithEtcd(ctx context.Context, dir string) (string, error) {
	own, err := e.ensureOwnImage(ctx)
	if err != nil {
		return "", err
	}
	etcd, err := readPrograms(dir)
	if err != nil {
		return "", err
	}
	tag := derivedRepository + ":" + shortHash([]byte(etcd.key()+" "+own))
	if used, err := e.useAgain(ctx, tag); used || err != nil {
		return tag, err
	}
	return tag, e.withContainer(ctx, own, []string{agentPath}, func(id string) error {
		if err := e.unpack(ctx, id, "/usr/local/bin", etcd.writeFiles); err != nil {
			return fmt.Errorf("cannot install etcd from %s on the hosts: %w", dir, err)
		}
		return e.commit(ctx, id, tag)
	})
}

// writeFiles writes an archive of the programs.
func (p programs) writeFiles(w io.Writer) error {
	out := tar.NewWriter(w)
	var errs []error
	for name, content := range p {
		errs = append(errs, writeFile(out, name, content))
	}
	return errors.Join(append(errs, out.Close())...)
}
