package trial

import (
	"errors"
	"maps"
	"slices"
)

// HostErrors are errors of hosts, by their names.
//
// Deprecated: no post-recovery test returns them any more.
type HostErrors map[string]error

func (e HostErrors) Error() string { return errors.Join(e.Unwrap()...).Error() }

// Unwrap returns the errors in the order of the hosts' names.
func (e HostErrors) Unwrap() (errs []error) {
	for _, host := range slices.Sorted(maps.Keys(e)) {
		errs = append(errs, e[host])
	}
	return errs
}
