package rehearse

import (
	"bytes"
	"io"
	"os"
	"os/exec"

	"github.com/etcd-firedrill/firedrill/harness/internal/password"
	"github.com/etcd-firedrill/firedrill/harness/internal/password/withhold"
	"github.com/etcd-firedrill/firedrill/harness/text/words"
)

// maxScript is how many bytes of the --verify program are read. The words of its text, except its passwords, are not redacted
// from its output.
const maxScript = 1 << 20

// quoteLastLine returns the last line that the user's program has printed, without the words that may be a password or the
// snapshot's data.
func (r *rehearsal) quoteLastLine(printed string) string {
	line := words.LastLine(printed)
	if r.o.ShowOutput {
		return escaped(line)
	}

	script := scriptText(r.o.Verify)
	var passwords password.Masker
	passwords.Learn(script)
	filter := withhold.New()
	filter.Learn(password.WithoutSuspects(passwords.Source(r.o.Verify, script)))

	filtered := filter.Text(line)
	if filtered == line {
		return escaped(line)
	}
	return escaped(filtered) + " (" + withhold.Note + ")"
}

// scriptText returns the text of a program, or "" if the program is binary or cannot be read.
func scriptText(program string) string {
	path, err := exec.LookPath(program)
	if err != nil {
		return ""
	}
	f, err := os.Open(path)
	if err != nil {
		return ""
	}
	defer f.Close()

	text, err := io.ReadAll(io.LimitReader(f, maxScript))
	if err != nil || bytes.IndexByte(text, 0) >= 0 {
		return ""
	}
	return string(text)
}
