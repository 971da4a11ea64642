package realstep

import (
	"io"
	"os"
)

// InputPath has the lines of --input. It is the standard input of a runbook on real hosts.
const InputPath = "/usr/local/lib/firedrill/input"

// IsRunbookInput reports whether in is the file at InputPath.
func IsRunbookInput(in io.Reader) bool {
	file, isFile := in.(*os.File)
	answers, err := os.Stat(InputPath)
	if !isFile || err != nil {
		return false
	}
	opened, err := file.Stat()
	return err == nil && os.SameFile(opened, answers)
}
