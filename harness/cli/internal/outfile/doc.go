// Package outfile writes the files that flags such as --junit and --html name, on disk or in a bucket.
//
// An output replaces only an empty file, or an earlier output of firedrill. It is checked before the first drill, because drills
// can take hours. It is then cleared, so that an older pass does not outlive a command that is killed. It is replaced atomically,
// because others may read it at any time.
//
// A descriptor, a pipe or a terminal has no content to replace, and is only written to.
package outfile
