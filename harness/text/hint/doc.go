// Package hint attaches advice to an error: the error says what is wrong, and the hint says what to do about it.
//
// The package is importable because the harness, the fixtures and the command all use it.
package hint
