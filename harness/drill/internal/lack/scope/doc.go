// Package scope decides whether the user's machines may have a thing that was missing in a drill. It is apart from package
// lack because it reads the user's files, which are not in the evidence.
package scope
