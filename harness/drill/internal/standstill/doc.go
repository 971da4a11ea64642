// Package standstill decides whether a cluster has stopped making progress, so that a drill need not wait for its deadlines. It
// requires positive evidence from every member, because an unresponsive one may be loading a large database. The caller
// supplies all observations and timestamps.
package standstill
