package recovery

import (
	"embed"
	"io/fs"
)

//go:embed starter
var starterTemplates embed.FS

// StarterTemplates returns the scripts and the library that `firedrill init` writes.
func StarterTemplates() fs.FS { return starterTemplates }
