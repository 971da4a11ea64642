// Package scope decides whether a dependency that was missing in a drill may exist on the user's real machines. It is separate
// from package lack because it reads the user's files, which are not in the evidence.
package scope
