package planfile

import (
	"fmt"
	"os"

	"github.com/etcd-firedrill/firedrill/harness/cli/internal/option"
)

// WithPlace prefixes err with the file and line of the plan key that caused it. If no key of the disaster is responsible, it
// uses the line of the disaster. d is nil for a drill that does not come from a plan.
func WithPlace(d *Disaster, err error) error {
	if d == nil || err == nil {
		return err
	}
	for _, name := range option.Causes(err) {
		setting, isSet := d.Settings[name]
		if !isSet {
			continue
		}
		if setting.FromFlag {
			return err // the plan is not the cause
		}
		if name == "cluster" {
			if info, statErr := os.Stat(setting.Values[0]); statErr == nil && info.IsDir() {
				return err // err already names a file in the cluster directory
			}
		}
		return fmt.Errorf("%s (%s): %w", setting.Place, d.Name, err)
	}
	return fmt.Errorf("%s (%s): %w", d.Place, d.Name, err)
}
