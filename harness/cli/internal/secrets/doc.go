// Package secrets applies a drill's rules for secrets to what the command stores or prints outside a drill.
package secrets
