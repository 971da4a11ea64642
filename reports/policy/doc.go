// Package policy defines a snapshot policy and evaluates it from drills: how long recovery takes, how much data is lost, and
// whether the policy's targets are met.
//
//	Plan     what a policy file holds: a Policy and a Sweep
//	Policy   what its owner decided: how often, how many are kept, where, how they are verified, and the targets
//	Sweep    what is tried: database sizes, value sizes, members, procedures, and the number of runs of each
//	Point    one combination of them (a configuration)
//	Run      one drill of a configuration, reduced to measurements
//	Result   all runs, and what follows from them; its JSON form is what `firedrill policy` keeps
//
// Measured and computed values are kept separate: a Run is one drill, a Summary aggregates runs, a Fit is a linear fit through
// them, and an Alternative is calculated from both. Every output labels which values are computed.
//
// It runs nothing and reads no clock. harness/sweep runs the drills, cmd/firedrill connects
// both, and reports/render shows the result. Plan.NewRun reduces a drill to a Run from its
// report alone, so that stored reports can be counted again.
package policy
