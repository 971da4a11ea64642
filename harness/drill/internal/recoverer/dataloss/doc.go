// Package dataloss finds the wrong moves of a team: commands that destroy data which are still needed and which
// nothing else holds.
package dataloss
