// Package ownerdir names entries of a drill's directory (see harness/owner) that one package creates and another sweeps.
package ownerdir
