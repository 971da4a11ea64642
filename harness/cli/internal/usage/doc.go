// Package usage checks a command line. Its errors name the closest valid word, or the help that lists them all.
package usage
