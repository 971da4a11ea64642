// Package planfile reads firedrill.yaml, the plan of `firedrill test`, and writes its schema and an example.
package planfile
