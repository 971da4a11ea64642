// Package checkdoc reads the meaning and the remedy of each check from its page of the manual.
package checkdoc
