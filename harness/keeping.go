package harness

import "strings"

// Keeping is the kind of store that a drill's backups were kept in. Its path or bucket may differ between machines.
type Keeping string

// The kinds of stores.
const (
	KeptInOwn       Keeping = "own"       // a directory or an S3 server that the drill created
	KeptInDirectory Keeping = "directory" // a directory that the user named
	KeptInS3        Keeping = "s3"        // a bucket that the user named
)

// KeepingOf returns the kind of store at a location; "" is the drill's own.
func KeepingOf(location string) Keeping {
	switch {
	case location == "":
		return KeptInOwn
	case InS3(location):
		return KeptInS3
	}
	return KeptInDirectory
}

// InS3 reports whether a location is a bucket, s3://BUCKET[/PREFIX], and not a path.
func InS3(location string) bool { return strings.HasPrefix(location, "s3://") }
