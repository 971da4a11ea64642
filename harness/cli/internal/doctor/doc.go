// Package doctor reports which kinds of drill can run on this machine. It runs the same preflight checks as a drill, and shows
// their errors and hints. Only the check of kernel features differs: doctor reads the kernel's files, whereas a drill starts a
// container.
package doctor
