package recovery

import (
	"embed"
	"io/fs"
)

//go:embed starter
var starterTemplates embed.FS

// StarterTemplates returns the scripts and the library that `firedrill init` writes. It is for firedrill's own use: the
// names and the contents of the files may change.
func StarterTemplates() fs.FS { return starterTemplates }
