package planfile

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/system/files"
	"github.com/etcd-firedrill/firedrill/harness/internal/system/wholefile"
)

// ReplaceValue changes a disaster's key in the plan's file, and keeps every other byte. The key must have one word as its value,
// on its own line.
func (p Plan) ReplaceValue(d Disaster, key, value string) error {
	name, err := filepath.EvalSymlinks(p.Path)
	if err != nil {
		return err
	}
	info, err := os.Stat(name)
	if err != nil {
		return err
	}
	content, err := wholefile.Read(name)
	if err != nil {
		return err
	}

	place := d.Settings[key].Place
	old := d.Settings.Value(key)
	lines := strings.SplitAfter(string(content), "\n")
	for i, line := range lines {
		fields := strings.Fields(line)
		hasSetting := len(fields) > 1 && fields[0] == key+":" && strings.Trim(fields[1], `"'`) == old
		if !hasSetting || placeOf(p.Path, i+1) != place {
			continue
		}

		start, rest, _ := strings.Cut(line, ":")
		lines[i] = start + ":" + strings.Replace(rest, old, value, 1)
		return files.Replace(name, info.Mode().Perm(), func(w io.Writer) error {
			_, err := io.WriteString(w, strings.Join(lines, ""))
			return err
		})
	}
	return fmt.Errorf("%s was not changed, because it does not have the form `%s: %s`", place, key, old)
}
