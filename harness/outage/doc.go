// Package outage finds the gaps in which clients were not served, in a drill's evidence.
// This package is for firedrill's own use.
//
// Reports show the gaps, and a check compares them with an election, so both use this package.
package outage
