// Package faultkind is the table of named faults, with the precondition, the effect and the repair of each. The facilitator
// of a game day and the schedules of `firedrill chaos` choose from it.
package faultkind
