// Package lists has the functions on slices that reports need and package slices lacks. None of them changes its argument.
package lists
