package record

import (
	"errors"
	"strings"

	"github.com/etcd-firedrill/firedrill/harness/internal/password/withhold"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// WithholdInError applies filter, a method of withhold.Filter, to the message of err. The hint is left unchanged, and
// errors.Is and errors.As still find the causes.
func WithholdInError(err error, filter func(string) string) error {
	if err == nil {
		return nil
	}
	problem, rest := hint.Cut(err.Error())
	advice, joined, hasJoined := strings.Cut(rest, "\n")
	if hasJoined {
		problem += "\n" + joined
	}
	filtered := filter(problem)
	if strings.Contains(filtered, withhold.PlaceholderStart) && !strings.Contains(filtered, withhold.Note) {
		filtered = strings.TrimSpace(filtered) + " (" + withhold.Note + ")"
	}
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
