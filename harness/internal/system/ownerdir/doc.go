// Package ownerdir names the entries of a drill's directory (see harness/internal/system/owner) that one package creates and another cleans up.
package ownerdir
