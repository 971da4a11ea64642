package drill

import (
	"errors"
	"fmt"
	"reflect"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
	"github.com/etcd-firedrill/firedrill/harness/check"
	"github.com/etcd-firedrill/firedrill/harness/text/hint"
)

// checkStorable returns an error for a check that does not survive storing and loading. A drill evaluates the checks that it
// loads from its evidence, so it would never call the caller's own type.
func checkStorable(lists ...[]harness.Check) error {
	builtIn := check.All()
	for _, c := range slices.Concat(lists...) {
		value := reflect.Indirect(reflect.ValueOf(c))
		if !value.IsValid() {
			return errors.New("one of the required checks is nil")
		}
		if !slices.ContainsFunc(builtIn, func(known harness.Check) bool { return reflect.TypeOf(known) == value.Type() }) {
			err := fmt.Errorf("the check %q cannot be stored in the evidence, because firedrill does not have its type %T", c.Name(), c)
			return hint.Add(err, "use the checks of package harness/check, and test your own conditions on the report")
		}

		stored, err := check.Store(harness.Promise, c)
		if err != nil {
			return err
		}
		if _, err := check.Load(stored); err != nil {
			return err
		}
	}
	return nil
}
