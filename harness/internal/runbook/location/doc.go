// Package location parses and prints locations in a user's files, such as "lib.sh:3, called from restore.sh:12". Evidence and
// reports store them as strings, in fields named Place. Package reports uses it through harness.ParsePlace.
package location
