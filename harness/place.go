package harness

import "github.com/etcd-firedrill/firedrill/harness/internal/runbook/location"

// PlaceFrame is a line of a user's file, such as "restore.sh:12".
type PlaceFrame = location.Frame

// ParsePlace returns the frames of a Place in the evidence, such as "lib.sh:3, called from restore.sh:12", the innermost first.
func ParsePlace(place string) location.Stack { return location.Parse(place) }
