package diagnosis

import (
	"cmp"
	"slices"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
	"github.com/etcd-firedrill/firedrill/reports/internal/lists"
)

// fileNotMade detects a command that could not find a file that an earlier line should have created. If the recovery continued,
// only commands that restore or move etcd's data are considered.
func fileNotMade(d *drill) *mistake {
	for _, l := range d.lines {
		ended := d.failure != nil && d.failure.line == l
		if !ended && (!failed(l) || d.restored(l.Host) || (!restores(l) && !fills(d.dataDir(l.Host))(l))) {
			continue
		}
		file := missingFile(l, words.ErrorIn(printed(l.step)))
		maker := d.makerOf(file, l)
		if maker == nil {
			continue
		}
		text := file + " is missing. This line may have been meant to create it, but did not."
		if output := words.ErrorIn(printed(maker.step)); output != "" && maker.step != l.step {
			text = file + " is missing. The line that may have been meant to create it printed: " + quote(output)
		}
		return &mistake{text, "Make sure that this line either creates the file or fails.", maker}
	}
	return nil
}

// makerOf returns the only line before reader that could have been meant to create file, or nil. Lines that also failed to find
// the file are treated as readers.
func (d *drill) makerOf(file string, reader *line) *line {
	if file == "" {
		return nil
	}
	missed := func(l *line) bool {
		return missingFile(l, words.ErrorIn(printed(l.step))) == file && l.step != reader.step
	}
	users := lists.Filter(d.before(reader), all(changes, not(either(chowns, chmods)), names(file), not(missed)))
	maker := lastOf(users, anything)
	if maker == nil || !makes(maker, file) || slices.ContainsFunc(users, func(l *line) bool { return l.Text != maker.Text && makes(l, file) }) {
		return nil
	}
	return maker
}

// missingFile returns the only operand of a call that its error names as missing, or the file that a test
// did not find; or "".
func missingFile(l *line, message string) string {
	if l.Action == harness.ActionIdle && !has("!")(l) {
		return cmp.Or(l.flag("-d"), l.flag("-e"), l.flag("-f"))
	}
	quoted := strings.FieldsFunc(message, func(r rune) bool { return strings.ContainsRune(" \n:'\"‘’", r) })
	files := lists.Filter(l.Operands, func(file string) bool { return slices.Contains(quoted, file) })
	if len(files) != 1 || files[0] == l.target() || !notThere.MatchString(message) {
		return ""
	}
	return files[0]
}

// names matches a call that has a file as an argument or as the value of a flag, or writes it.
func names(file string) test {
	return func(l *line) bool {
		return slices.ContainsFunc(slices.Concat(l.Args, l.Writes), func(arg string) bool { return arg == file || strings.HasSuffix(arg, "="+file) })
	}
}

// makes reports whether a call that names a file may be meant to create it.
func makes(l *line, file string) bool {
	unknown := l.Action == harness.ActionChange && l.Subcommand == ""
	return unknown || l.target() == file || (failed(l) && (l.Action == harness.ActionCopy || runs("snapshot save")(l)))
}
