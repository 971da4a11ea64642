// Package hardware describes the local machine and measures its load during a drill, because timings from an overloaded machine
// are unreliable. Properties that the kernel does not report are omitted.
package hardware
