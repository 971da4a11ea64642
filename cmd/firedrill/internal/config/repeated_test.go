package config

import (
	"testing"

	"github.com/spf13/cobra"
)

// A wrapper script passes its own inputs first, and then its caller's arguments.
func TestAnInputMayBeOverriddenWithAWarning(t *testing.T) {
	for _, name := range []string{"plan", "cluster", "runbook"} {
		c := &cobra.Command{}
		c.Flags().String(name, "", "")

		warnings := 0
		err := CheckRepeated(c, []string{"--" + name, "a", "--" + name, "b"}, func(string, ...any) { warnings++ })
		if err != nil || warnings != 1 {
			t.Errorf("--%s: got %d warnings and the error %v, want only one warning", name, warnings, err)
		}
	}
}
