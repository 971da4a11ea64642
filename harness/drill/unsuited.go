package drill

import (
	"errors"
	"fmt"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// ErrUnsuited is wrapped by errors that say why a scenario cannot be run as
// asked. Nothing was started.
var ErrUnsuited = errors.New("the scenario cannot run with these options")

// unsuitedError is ErrUnsuited with its scenario and its reason.
type unsuitedError struct {
	scenario string
	reason   error
}

func (e *unsuitedError) Error() string {
	return fmt.Sprintf("%v: %s: %v", ErrUnsuited, e.scenario, e.reason)
}
func (e *unsuitedError) Unwrap() []error { return []error{ErrUnsuited, e.reason} }

// complicationError says why a scenario cannot have a complication.
type complicationError struct {
	name   harness.Complication
	reason string
}

func (e *complicationError) Error() string {
	return fmt.Sprintf("the complication %s does not apply, because %s", e.name, e.reason)
}

// WhyUnsuited returns the reason in an error of Validate, without the scenario, the complication and the hints. It is for
// lists of drills that are left out.
func WhyUnsuited(err error) string {
	if complication, ok := errors.AsType[*complicationError](err); ok {
		return complication.reason
	}
	if unsuited, ok := errors.AsType[*unsuitedError](err); ok {
		err = unsuited.reason
	}
	problem, _ := hint.Cut(err.Error())
	return problem
}
