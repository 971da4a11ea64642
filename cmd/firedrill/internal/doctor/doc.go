// Package doctor reports which kinds of drill can run on this machine. It calls the checks that drills make before they
// start, and shows their errors and hints. Its only own check reads the kernel's files, because a drill starts a container for that.
package doctor
