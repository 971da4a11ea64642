package diskspace

import (
	"strings"
	"syscall"
)

// This file recognises a full disk in text, which has no errno: a program's output, or an answer of the container
// engine. Everywhere else, use errors.Is(err, syscall.ENOSPC).

// IsFullIn reports whether text mentions a full disk.
func IsFullIn(text string) bool { return strings.Contains(text, syscall.ENOSPC.Error()) }

// FullFromText returns err, which also matches syscall.ENOSPC if its text mentions a full disk.
func FullFromText(err error) error {
	if err != nil && IsFullIn(err.Error()) {
		return noSpace{err}
	}
	return err
}

type noSpace struct{ error }

func (e noSpace) Unwrap() []error { return []error{e.error, syscall.ENOSPC} }
