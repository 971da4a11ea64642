package backupfiles

import (
	"archive/tar"
	"bytes"
	"context"
	_ "embed" // for the script
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
)

//go:embed rearrange.bash
var rearrangeScript string

// Changes are the edits that make a backup location look as it would at another time. All paths are relative to the location.
type Changes struct {
	Remove []string
	Move   []Move
	// Add has new files, and directories, whose paths end in a slash. They get the owner of the first moved file.
	Add map[string]Entry
}

// Move gives a file another time of modification, and perhaps another path.
type Move struct {
	From, To string
	Modified time.Time
}

// Entry is a new file or directory.
type Entry struct {
	Content  string
	Modified time.Time
}

// edit runs a script in a location. For a bucket, it runs in a copy that then replaces the objects.
func edit(ctx context.Context, h harness.Host, s harness.Streams, script, location string, args []string) error {
	const (
		// With this header, harness/internal/backup/s3server gives the object the file's modification time.
		upload   = rclone + `sync --ignore-times --s3-upload-cutoff=5G --header-upload='X-Amz-Meta-Firedrill-Backdate: true' . "$bucket"`
		download = `bucket=$1; copy=$(mktemp -dp /var/tmp); trap 'rm -r "$copy"' EXIT; cd "$copy"; ` +
			rclone + `copy "$bucket" . </dev/null; `
	)
	return run(ctx, h, s, `mkdir -p "$1"; cd "$1"; `+script, download+script+"; "+upload, location, args...)
}

// Rearrange applies changes to a location, and removes its empty, dated directories.
func Rearrange(ctx context.Context, h harness.Host, location string, c Changes) error {
	const apply = `script=$2; shift 2; bash -c "$script" bash "$@"`
	archive, err := c.archive()
	if err != nil {
		return err
	}

	args := append([]string{rearrangeScript, "remove", fmt.Sprint(len(c.Remove))}, c.Remove...)
	for _, m := range c.Move {
		args = append(args, m.references()...)
	}
	for _, m := range c.Move {
		args = append(args, "move", m.From, m.To, fmt.Sprint(m.Modified.Unix()))
	}
	return edit(ctx, h, harness.Streams{In: archive}, apply, location, args)
}

// references returns the arguments that make rearrange.bash update references to the moved path, and to each path element that
// contains a full date.
func (m Move) references() (args []string) {
	if m.From == m.To {
		return nil
	}
	args = []string{"references", m.From, m.To}
	from := strings.Split(m.From, "/")
	to := strings.Split(m.To, "/")
	for i := range min(len(from), len(to)) {
		if from[i] != m.From && from[i] != to[i] && len(from[i]) >= len("20060102") {
			args = append(args, "references", from[i], to[i])
		}
	}
	return args
}

func (c Changes) archive() (*bytes.Buffer, error) {
	var archive bytes.Buffer
	w := tar.NewWriter(&archive)
	for _, name := range slices.Sorted(maps.Keys(c.Add)) {
		e := c.Add[name]
		header := &tar.Header{Name: name, Mode: 0o644, Size: int64(len(e.Content)), ModTime: e.Modified.Truncate(time.Second)}
		if strings.HasSuffix(name, "/") {
			header.Mode = 0o777 // like the location itself, because the job's user need not own the files
		}
		if err := w.WriteHeader(header); err != nil {
			return nil, err
		}
		if _, err := w.Write([]byte(e.Content)); err != nil {
			return nil, err
		}
	}
	return &archive, w.Close()
}

// EmptyDirs returns the empty directories below a location, relative to it and with a final slash.
func EmptyDirs(ctx context.Context, h harness.Host, location string) ([]string, error) {
	const inDir = `[ ! -d "$1" ] || find "$1/" -mindepth 1 -type d -empty -printf '%P/\n'`
	var out strings.Builder
	err := run(ctx, h, harness.Streams{Out: &out}, inDir, "", location)
	return strings.FieldsFunc(out.String(), func(r rune) bool { return r == '\n' }), err
}
