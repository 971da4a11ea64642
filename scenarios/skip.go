package scenarios

import (
	"fmt"
	"slices"

	"github.com/etcd-firedrill/firedrill/harness"
)

// careless is a procedure with mistakes in it.
type careless struct {
	of       harness.Procedure
	mistakes []mistake
}

// mistake changes the steps of a procedure. If it finds nothing to change, it returns an error, because the control would test nothing.
type mistake func([]harness.Step) ([]harness.Step, error)

// Steps returns the steps of the correct procedure with all mistakes applied.
func (c careless) Steps(hosts []string) ([]harness.Step, error) {
	steps, err := c.of.Steps(hosts)
	if err != nil {
		return nil, err
	}
	steps = slices.Clone(steps)
	for _, s := range c.mistakes {
		if steps, err = s(steps); err != nil {
			return nil, err
		}
	}
	return steps, nil
}

func find(steps []harness.Step, name string) (int, error) {
	at := slices.IndexFunc(steps, func(s harness.Step) bool { return s.Name == name })
	if at < 0 {
		return 0, fmt.Errorf("there is no step %q", name)
	}
	return at, nil
}

// skip omits a step.
func skip(name string) mistake {
	return change(name, func(s *harness.Step) error { s.Skipped = true; return nil })
}

// Skip returns the scenario without these steps of its procedure, to see what they protect from.
func Skip(s harness.Scenario, names ...string) harness.Scenario {
	mistakes := make([]mistake, len(names))
	for i, name := range names {
		mistakes[i] = skip(name)
	}
	return s.Changed(func(of *harness.Scenario) { *of = withMistakes(*of, mistakes...) })
}

// change alters a step.
func change(name string, how func(*harness.Step) error) mistake {
	return func(steps []harness.Step) ([]harness.Step, error) {
		at, err := find(steps, name)
		if err != nil {
			return nil, err
		}
		return steps, how(&steps[at])
	}
}

// withMistakes returns the scenario with these mistakes in its procedure.
func withMistakes(s harness.Scenario, mistakes ...mistake) harness.Scenario {
	s.Recover = careless{of: s.Recover, mistakes: mistakes}
	return s
}
