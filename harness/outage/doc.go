// Package outage finds the gaps in which clients were not served, in a drill's evidence.
// This package is for firedrill's own use.
//
// Both the reports and the checks that limit the length of an outage use this package.
package outage
