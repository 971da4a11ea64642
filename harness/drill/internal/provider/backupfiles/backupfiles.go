package backupfiles

import (
	"context"
	"fmt"
	"io"
	"strconv"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// rclone reaches the workstation's own S3 server as the remote ":s3:".
const rclone = "rclone --quiet --config= --s3-provider=Other --s3-endpoint=http://127.0.0.1 --s3-access-key-id=made-up --s3-secret-access-key=made-up --s3-no-check-bucket "

// run runs the script inBucket if path is an S3 URL, and the script inDir otherwise. The script's first argument is the path.
func run(ctx context.Context, h harness.Host, s harness.Streams, inDir, inBucket, path string, more ...string) error {
	script, at := inDir, path
	if key, ok := strings.CutPrefix(path, "s3://"); ok {
		script = inBucket
		at = ":s3:" + key
	}
	var printed strings.Builder
	s.Err = &printed
	code, err := h.Exec(ctx, append([]string{"/bin/sh", "-ec", script, "sh", at}, more...), s)
	if err == nil && code != 0 {
		err = fmt.Errorf("access %s on %s: %s", path, h.Name(), words.LastLine(printed.String()))
	}
	return err
}

// List returns the SHA-256 of each file below a location, by its path, down to a depth. It leaves out the directory skipped.
func List(ctx context.Context, h harness.Host, location string, depth int, skipped string) (map[string]string, error) {
	const (
		inDir = `[ ! -d "$1" ] || find "$1" -maxdepth "$2" -path "$3" -prune -o -type f \
			\( -size +16M ! -path '*[[:cntrl:]]*' -exec sh -c "$4" sh {} + -o -exec sha256sum {} + \) || true` // a file may vanish
		inBucket = rclone + `hashsum sha256 --download --max-depth "$2" "$1" || [ $? = 3 ]` // 3: the bucket is gone
	)
	location = strings.TrimSuffix(location, "/") + "/"
	var out strings.Builder
	err := run(ctx, h, harness.Streams{Out: &out}, inDir, inBucket, location, strconv.Itoa(depth), skipped, cachedSums)
	sums := map[string]string{}
	for line := range strings.Lines(out.String()) {
		sum, name, _ := strings.Cut(strings.TrimSuffix(line, "\n"), "  ")
		if !strings.HasPrefix(sum, `\`) { // sha256sum has escaped the name
			sums[location+strings.TrimPrefix(name, location)] = sum
		}
	}
	return sums, err
}

// Read copies a file to w.
func Read(ctx context.Context, h harness.Host, path string, w io.Writer) error {
	return run(ctx, h, harness.Streams{Out: w}, `cat "$1"`, rclone+`cat "$1"`, path)
}

// Write creates a file.
func Write(ctx context.Context, h harness.Host, path string, content io.Reader) error {
	return run(ctx, h, harness.Streams{In: content}, `cat >"$1"`, rclone+`rcat "$1"`, path)
}

// Remove removes a file if it exists, and the directories below location that this leaves empty.
func Remove(ctx context.Context, h harness.Host, location, path string) error {
	const inDir = `rm -f "$1"; cd "$2"; rmdir -p --ignore-fail-on-non-empty "$(dirname "${1#"$2"}")" || true`
	return run(ctx, h, harness.Streams{}, inDir, rclone+`delete "$1"`, path, strings.TrimSuffix(location, "/")+"/")
}

// Spoil removes a file or truncates it to half its size, depending on how. The file may be absent on a host whose disk is full.
func Spoil(ctx context.Context, h harness.Host, path string, size int64, how harness.Complication) error {
	if how == harness.BackupMissing {
		return run(ctx, h, harness.Streams{}, `rm -f "$1"`, rclone+`deletefile "$1"`, path)
	}
	const inBucket = `half=$(mktemp); ` + rclone + `cat --head "$2" "$1" >"$half"; ` + rclone + `moveto "$half" "$1"`
	return run(ctx, h, harness.Streams{}, `truncate --no-create --size "$2" "$1"`, inBucket, path, fmt.Sprint(size/2))
}
