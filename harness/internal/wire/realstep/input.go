package realstep

import (
	"io"
	"os"
)

// InputPath has the lines of --input. It is the standard input of a runbook on real hosts.
const InputPath = "/usr/local/lib/firedrill/input"

// PeekAnswers returns a copy of the unread answers if in is the file at InputPath, and else in itself. A program that reads
// ahead would otherwise use up the answers to the runbook's later questions.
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
