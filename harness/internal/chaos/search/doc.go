// Package search runs generated schedules until one is violated or the time is over, and shrinks that one. It is given the
// function that runs a drill, and decides which evidence is kept.
package search
