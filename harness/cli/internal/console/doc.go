// Package console writes a command's results, progress and errors, in the format that the user chose. It also
// catches Ctrl-C.
//
// Standard output carries nothing but the result if that is JSON or YAML.
package console
