package hint

import (
	"errors"
	"fmt"
	"strings"
)

const separator = "\nhint: "

// Error is an error with advice. Its text includes the advice, on a line that begins with "hint: ".
type Error struct {
	Err    error
	Advice string
}

func (e *Error) Error() string { return e.Err.Error() + separator + e.Advice }
func (e *Error) Unwrap() error { return e.Err }

// Add returns err with one more hint, or nil if err is nil.
func Add(err error, format string, args ...any) error {
	if err == nil {
		return nil
	}
	return &Error{Err: err, Advice: fmt.Sprintf(format, args...)}
}

// Default returns err with this hint, unless err has one already or advice is empty.
func Default(err error, advice string) error {
	var hinted *Error
	if advice == "" || errors.As(err, &hinted) {
		return err
	}
	return Add(err, "%s", advice)
}

// Cut splits the text of an error at its first hint. It takes text, because errors cross sockets as text.
func Cut(text string) (problem, advice string) {
	problem, advice, _ = strings.Cut(text, separator)
	return problem, advice
}
