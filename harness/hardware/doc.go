// Package hardware describes the machine that we run on, and measures how busy it is during
// a drill: figures from a machine that was late itself mean less. What the kernel does not
// report is left out.
// This package is for firedrill's own use.
package hardware
