// Package outfile writes the files that flags such as --junit and --html name, on disk or in a bucket.
//
// A file is checked before the first drill, because drills can take hours. It is replaced atomically, because others may
// read it at any time.
package outfile
