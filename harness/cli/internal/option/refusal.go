package option

import "errors"

// withOptions is an error that lists the options that caused it. The validation errors of package drill also implement it.
type withOptions interface {
	error
	Options() []string
}

type optionsError struct {
	error
	names []string
}

func (e *optionsError) Unwrap() error     { return e.error }
func (e *optionsError) Options() []string { return e.names }

// Refuse annotates err with the names of the options that caused it, the most likely first. It returns nil if err is nil.
func Refuse(err error, names ...string) error {
	if err == nil {
		return nil
	}
	return &optionsError{error: err, names: names}
}

// Causes returns the names of the options that cause an error, the likeliest first.
func Causes(err error) []string {
	if refused, ok := errors.AsType[withOptions](err); ok {
		return refused.Options()
	}
	return nil
}
