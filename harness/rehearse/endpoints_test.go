package rehearse

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/etcd-firedrill/firedrill/harness"
)

// plainVerify reads a key without certificates: by gRPC, through the endpoints in the member list, and through the JSON
// gateway. Its exit status says which of them failed.
const plainVerify = `#!/bin/bash
unset ETCDCTL_CACERT ETCDCTL_CERT ETCDCTL_KEY
etcdctl=$(dirname "$0")/etcdctl
[ "$("$etcdctl" get key --print-value-only)" = value ] || exit 11
"$etcdctl" endpoint health --cluster || exit 12

first=${ETCDCTL_ENDPOINTS%%,*}
exec 3<>"/dev/tcp/${first%:*}/${first#*:}" || exit 13
body='{"key":"a2V5"}'
printf 'POST /v3/kv/range HTTP/1.0\r\nContent-Length: %d\r\n\r\n%s' "${#body}" "$body" >&3
grep -q '"value":"dmFsdWU="' <&3 || exit 14

sleep 120 & # a background job is no failure
`

func TestVerifyProgramNeedsNoCertificates(t *testing.T) {
	put := func(ctx context.Context, c *clientv3.Client) error {
		_, err := c.Put(ctx, "key", "value")
		return err
	}
	path := taken(t, put, nil)

	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	program := filepath.Join(dir, "verify.sh")
	if err := errors.Join(os.Symlink(self, filepath.Join(dir, "etcdctl")), os.WriteFile(program, []byte(plainVerify), 0o700)); err != nil {
		t.Fatal(err)
	}

	r := rehearsed(t, onProcess(t), Options{Snapshot: path, Members: 2, Verify: program})
	expect(t, r, held, map[string]harness.Verdict{"verified-by-program": held})
}
