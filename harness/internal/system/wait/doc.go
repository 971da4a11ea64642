// Package wait polls named conditions, so that a timeout error says what was expected and what was last observed.
package wait
