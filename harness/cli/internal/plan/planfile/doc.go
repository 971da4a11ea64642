// Package planfile reads firedrill.yaml, a team's plan, and writes its schema and an example.
package planfile
