package workstation

import (
	"archive/tar"
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness/internal/host/realhost"
	"github.com/etcd-firedrill/firedrill/harness/internal/layout"
	"github.com/etcd-firedrill/firedrill/harness/internal/runbook"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// dryRunEnvironment stands for environmentFile in a dry run, which can put files only into the runbook's directory.
const dryRunEnvironment = ".firedrill-environment"

// CheckSyntax runs Ansible's syntax check of a playbook in the workstation's image. It returns Ansible's error and its
// place, or "" if the playbook loads.
func CheckSyntax(ctx context.Context, rb *runbook.Runbook, c *layout.Cluster, image realhost.Image) (message, place string, err error) {
	const enter = `set -e; bash -c "$1" link "$2"; mkdir -p /etc/ansible; [ -e /etc/ansible/hosts ] || echo "$3" >/etc/ansible/hosts
		cd "$0"; . ./` + dryRunEnvironment + `; [ ! -d "$4" ] || cd "$4"; shift 4; exec "$@"`
	argv := slices.Concat([]string{"/bin/sh", "-c", enter, runbookDir, embedded("link"), rb.Home(), inventory(c), rb.Workdir}, rb.Preview().SyntaxCheck, rb.Options.Args)
	archive := func(w io.Writer) error { return writeWithEnvironment(w, rb) }
	printed, code, err := image.Run(ctx, realhost.Command{Argv: argv, Dir: runbookDir, Files: archive})
	if err != nil || code == 0 {
		return "", "", err
	}
	message, place, _ = loadError(rb, printed)
	return cmp.Or(message, words.LastLine(printed), fmt.Sprint("exit status ", code)), place, nil
}

// writeWithEnvironment writes an archive of dryRunEnvironment and the runbook's files.
func writeWithEnvironment(w io.Writer, rb *runbook.Runbook) error {
	text := exports(rb.Options.Env)
	archive := tar.NewWriter(w)
	if err := archive.WriteHeader(&tar.Header{Name: dryRunEnvironment, Mode: 0o644, Size: int64(len(text))}); err != nil {
		return err
	}
	if _, err := io.WriteString(archive, text); err != nil {
		return err
	}
	if err := archive.Flush(); err != nil { // unlike Close, it does not end the archive
		return err
	}
	return rb.Files.WriteTar(w)
}
