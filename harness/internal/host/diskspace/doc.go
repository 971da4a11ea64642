// Package diskspace describes how full a host's disk is, and recognises the error of a full disk in text.
package diskspace
