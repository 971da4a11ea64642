package shellscan

import (
	"path/filepath"
	"slices"
	"strings"
)

// Written returns the arguments of a call that may name the paths which it changes.
func (c Call) Written() []string {
	words := Operands(c.Args)
	switch c.Program {
	case "chattr", "setfacl", "restorecon", "mount", "umount", "gzip", "gunzip":
		return words
	case "rsync", "scp", "sftp":
		return copied(words) // their -t names no directory
	case "dd":
		return Values(c.Args, "of")
	case "tar":
		if extracts(c.Args) {
			return []string{Last(append([]string{"."}, Values(c.Args, "-C", "--directory")...))}
		}
	case "unzip":
		return Values(c.Args, "-d")
	case "curl":
		return outputsOfCurl(c.Args)
	case "sort":
		return Values(c.Args, "-o", "--output")
	case "wget":
		return Values(c.Args, "-O", "-P", "--output-document", "--directory-prefix")
	case "etcd", "etcdctl", "etcdutl":
		if c.Is(SavesSnapshot) {
			return []string{Last(words)}
		}
		return Values(c.Args, "--data-dir", "--wal-dir")
	case "docker", "podman", "nerdctl":
		return slices.DeleteFunc(Values(c.Args, "-v", "--volume"), func(volume string) bool { return strings.HasSuffix(volume, ":ro") })
	}
	switch {
	case c.Subcommand != "": // its operands are not this machine's paths
	case c.Is(Moves):
		return append(words, copied(c.Args)...)
	case c.Is(Removes, Creates, Writes, Edits, ChangesOwner, ChangesMode), c.Program == "install" && HasShort(c.Args, 'd'):
		return words
	case c.Is(Copies):
		return copied(c.Args)
	}
	return nil
}

// extracts reports whether tar unpacks. Its first argument needs no dash.
func extracts(args []string) bool {
	return hasFlag("-x --extract")(args) || (len(args) > 0 && strings.Contains(args[0], "x") && args[0][0] != '-')
}

// copied returns the destination of a copy, and the names that the sources get if it is a directory.
func copied(args []string) []string {
	sources := Operands(args)
	to := Last(Values(args, "-t", "--target-directory"))
	if to == "" {
		to = Last(sources)
		sources = sources[:max(len(sources)-1, 0)]
	}
	paths := []string{to}
	for _, source := range sources {
		paths = append(paths, filepath.Join(to, filepath.Base(source)))
	}
	return paths
}
