// Package runsdir creates the directory in which drills, searches and sweeps store their evidence, and keeps that evidence
// out of git.
package runsdir
