// Package outage finds the gaps in which clients were not served, in a drill's evidence.
//
// Both the reports and the checks that limit the length of an outage use this package.
package outage
