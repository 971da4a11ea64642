// Package limits compares the limits of two results, so that an easier run does not settle a failure.
package limits
