package withhold

import (
	"errors"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/hint"
)

// Note explains the placeholders in a text.
const Note = "text that may contain a secret or snapshot data is hidden; pass --show-output to see it"

// Error applies filter, a method of Filter, to the message of err. The hint is left unchanged, and errors.Is and errors.As
// still find the causes.
func Error(err error, filter func(string) string) error {
	if err == nil {
		return nil
	}
	problem, rest := hint.Cut(err.Error())
	advice, joined, hasJoined := strings.Cut(rest, "\n")
	if hasJoined {
		problem += "\n" + joined
	}
	filtered := filter(problem)
	if !strings.Contains(filtered, placeholderStart) || strings.Contains(problem, Note) {
		return withText(err, problem, filtered, advice)
	}
	return withText(err, problem, strings.TrimSpace(filtered)+" ("+Note+")", advice)
}

// withText returns err with another text for its problem.
func withText(err error, problem, filtered, advice string) error {
	if filtered == problem {
		return err
	}
	return &filteredError{text: hint.Default(errors.New(filtered), advice).Error(), cause: err}
}

type filteredError struct {
	text  string
	cause error
}

func (e *filteredError) Error() string { return e.text }
func (e *filteredError) Unwrap() error { return e.cause }
