// Package nearest suggests existing names that are close to a mistyped one: of a command, a
// scenario, a flag or a host.
//
// The package is separate because the command line and the bastion both use it.
package nearest
