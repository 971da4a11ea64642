package staticpod

import "strings"

// These phrases are part of the flaws of a Pod whose data does not survive a reboot.
const (
	WithoutVolume = "starts without data and loses new data when its container restarts"
	InVolatileDir = "in a directory that a reboot empties"
)

// LosesData reports whether the agent's text for a host's problem includes such a flaw.
func LosesData(problem string) bool {
	return strings.Contains(problem, WithoutVolume) || strings.Contains(problem, InVolatileDir)
}
