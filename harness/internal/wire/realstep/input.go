package realstep

import (
	"io"
	"os"
)

// InputPath is the file with the answers passed with --input. It is the standard input of a runbook in system containers.
const InputPath = "/usr/local/lib/firedrill/input"

// PeekAnswers returns in unchanged, unless in is the file at InputPath. For that file it returns a reader of the remaining
// answers that does not advance the file offset. A program that reads ahead would otherwise consume the answers to the
// runbook's later prompts.
func PeekAnswers(in io.Reader) io.Reader {
	file, isFile := in.(*os.File)
	answers, err := os.Stat(InputPath)
	if !isFile || err != nil {
		return in
	}
	if opened, err := file.Stat(); err != nil || !os.SameFile(opened, answers) {
		return in
	}
	taken, err := file.Seek(0, io.SeekCurrent)
	if err != nil {
		return in
	}
	return io.NewSectionReader(file, taken, answers.Size()-taken)
}

// TerminalVariable is set behind the runbook's `ssh -t`, which gets no terminal in a drill. It names the input that a person's
// terminal would be, as /proc/self/fd/0 does.
const TerminalVariable = "FIREDRILL_TERMINAL"
