// Package dockerconfig reads which containers a command line of Docker or Compose creates. It runs neither program, and
// sees only the files and the variables that its caller gives it.
//
// A value may expand to 1 MiB, and all values of a project to 16 MiB.
package dockerconfig
