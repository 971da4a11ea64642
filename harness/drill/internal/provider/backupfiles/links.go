package backupfiles

import (
	"context"
	"fmt"
	"path"
	"strings"
	"time"

	"github.com/etcd-firedrill/firedrill/harness"
)

// Links returns the target of each symbolic link below a location, by the link's path relative to the location.
func Links(ctx context.Context, h harness.Host, location string) (map[string]string, error) {
	const inDir = `[ ! -d "$1" ] || find "$1/" -mindepth 1 -type l -printf '%P\t%l\n'`
	var out strings.Builder
	err := run(ctx, h, harness.Streams{Out: &out}, inDir, "", location)
	targets := map[string]string{}
	for line := range strings.Lines(out.String()) {
		name, target, _ := strings.Cut(strings.TrimSuffix(line, "\n"), "\t")
		targets[name] = target
	}
	return targets, err
}

// findOutside begins a command that searches a host, except for the location "$1" and the places to which no job writes.
const findOutside = `find / \( -path "$1" -o -path /proc -o -path /sys -o -path /dev -o -path /usr -o -path /var/lib/docker ` +
	`-o -path '*/containerd' \) -prune -o `

// RenameInTextsOutside corrects the small text files outside a location that were written since a time, and that have the full path
// of a moved file or nothing but its name. A job may note its last backup in one. It leaves the drill's own files alone.
func RenameInTextsOutside(ctx context.Context, h harness.Host, location string, moves []Move, since time.Time) error {
	const rename = findOutside + `-type f -size -64k -newermt "$2" ! -path '*firedrill*' -exec grep -FIlZ -- "$3" {} + |
	while IFS= read -rd '' file; do
		before=$(<"$file") text=$before
		while IFS= read -r from <&3 && IFS= read -r to <&4; do
			[ "$text" != "$from" ] || text=$to
			text=${text//"$1/$from"/"$1/$to"}
		done 3<<<"$3" 4<<<"$4"
		[ "$text" = "$before" ] || printf '%s\n' "$text" >"$file"
	done`
	var from, to []string
	for _, m := range moves {
		from = append(from, m.From)
		to = append(to, m.To)
	}
	return run(ctx, h, harness.Streams{}, `bash -c "$5" bash "$@"`, "", strings.TrimSuffix(location, "/"),
		fmt.Sprint("@", since.Unix()), strings.Join(from, "\n"), strings.Join(to, "\n"), rename)
}

// RelinkOutside corrects the symbolic links outside a location that point to a moved file, or to its directory. Rearrange corrects
// those inside.
func RelinkOutside(ctx context.Context, h harness.Host, location string, moves []Move) error {
	const (
		list   = findOutside + `-type l -lname '*[0-9][0-9]*' -printf '%p\t%l\n' || true` // a file may vanish
		relink = `owner=$(stat -c %u:%g "$1"); ln -sfn -- "$2" "$1"; chown -h "$owner" "$1"`
	)
	if harness.InS3(location) {
		return nil
	}
	var out strings.Builder
	if err := run(ctx, h, harness.Streams{Out: &out}, list, "", path.Clean(location)); err != nil {
		return err
	}
	for line := range strings.Lines(out.String()) {
		link, target, _ := strings.Cut(strings.TrimSuffix(line, "\n"), "\t")
		if moved := movedTarget(link, target, location, moves); moved != "" {
			if err := run(ctx, h, harness.Streams{}, relink, "", link, moved); err != nil {
				return err
			}
		}
	}
	return nil
}

// movedTarget returns the target that a link needs after the moves, or "" if they do not concern it.
func movedTarget(link, target, location string, moves []Move) string {
	absolute := path.Clean(target)
	if !path.IsAbs(target) {
		absolute = path.Join(path.Dir(link), target)
	}
	for _, m := range moves {
		for from, to := m.From, m.To; from != to && from != "."; from, to = path.Dir(from), path.Dir(to) {
			if absolute != path.Join(location, from) {
				continue
			}
			if start, ok := strings.CutSuffix(path.Clean(target), from); ok {
				return start + to
			}
			return path.Join(location, to)
		}
	}
	return ""
}

// RemoveEmptyDir removes a directory, unless it has content.
func RemoveEmptyDir(ctx context.Context, h harness.Host, dir string) error {
	return run(ctx, h, harness.Streams{}, `[ ! -d "$1" ] || rmdir --ignore-fail-on-non-empty "$1"`, "", dir)
}
