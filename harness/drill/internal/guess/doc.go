// Package guess records the use of something that the drill's machines have only because an ordinary node does: a host's name under
// any domain, a utility, a version of a tool, or an image that can be pulled. Each becomes an assumption of the result.
package guess
