package refusal

import "errors"

type optionsError struct {
	error
	names []string
}

func (e *optionsError) Unwrap() error     { return e.error }
func (e *optionsError) Options() []string { return e.names }

// Of returns err with the names of its options: flags without their dashes, the likeliest cause first. It returns nil for
// nil. An error that has names keeps them, because they are more exact.
func Of(err error, names ...string) error {
	if _, hasNames := errors.AsType[*optionsError](err); err == nil || hasNames {
		return err
	}
	return &optionsError{error: err, names: names}
}
