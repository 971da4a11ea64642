package backupfiles

import (
	"context"

	"github.com/etcd-firedrill/firedrill/harness"
)

// sumOf defines a shell function that prints where a file's checksum is cached. The name has the file's ctime, which every write
// changes and no program can set.
const sumOf = `sum_of() { stat -c '/dev/shm/firedrill-sum-%d-%i-%s-%.9Z' "$1"; }
`

// cachedSums is sha256sum for large files. It reads a file only if that has changed. Unlike Debian's sha256sum, openssl uses
// the processor's instructions for SHA-256.
const cachedSums = sumOf + `sha256() { if [ -x /usr/bin/openssl ]; then /usr/bin/openssl dgst -sha256 -r; else sha256sum; fi; }
for file; do
	cache=$(sum_of "$file") || continue
	if ! read -r sum <"$cache"; then
		sum=$(sha256 <"$file") || continue
		echo "$sum" >"$cache"
	fi
	printf '%.64s  %s\n' "$sum" "$file"
done`

// RememberSum tells List the SHA-256 of a file that the drill has just written.
func RememberSum(ctx context.Context, h harness.Host, path, sum string) error {
	return run(ctx, h, harness.Streams{}, sumOf+`echo "$2" >"$(sum_of "$1")"`, "true", path, sum)
}
