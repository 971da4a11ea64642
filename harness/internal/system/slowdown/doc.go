// Package slowdown measures how long a process waits for a CPU. Both the drill and the agents measure, because the
// scheduler shares the CPUs among cgroups first: a container can starve while the drill runs freely.
package slowdown
