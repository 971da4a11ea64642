// Package diskspace describes how full a host's disk is.
package diskspace
