// Package refusal annotates an error with the names of the options that caused it. The CLI reads them through the error's
// Options method, to point to the offending line of a plan.
package refusal
