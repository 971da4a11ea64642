package hint

import "errors"

// This file annotates an error with the names of the options that caused it. The CLI reads them through the error's
// Options method, to point to the offending line of a plan.

type optionsError struct {
	error
	names []string
}

func (e *optionsError) Unwrap() error     { return e.error }
func (e *optionsError) Options() []string { return e.names }

// ForOptions annotates err with the options that caused it: flag names without dashes, the most likely first. It returns nil if err is
// nil. An error that is already annotated is returned unchanged, because its names are more specific.
func ForOptions(err error, names ...string) error {
	if _, hasNames := errors.AsType[*optionsError](err); err == nil || hasNames {
		return err
	}
	return &optionsError{error: err, names: names}
}
