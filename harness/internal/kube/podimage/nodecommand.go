package podimage

import "path"

// NodeCommand returns a command that runs one of the node's programs inside a container of any image. loader is the node's
// ld.so(8), which must be in the same directory as the libraries. Both paths must be under /usr.
func NodeCommand(loader, program string) []string {
	root := path.Dir(nodeUsr)
	return []string{root + loader, "--library-path", root + path.Dir(loader), root + program}
}
