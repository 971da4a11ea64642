// Package search runs generated fault schedules until one fails a check or time runs out, and then shrinks the failing
// schedule. The caller supplies the function that runs a drill. This package decides which evidence is kept.
package search
