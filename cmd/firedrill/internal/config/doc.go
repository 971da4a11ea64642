// Package config sets the flags that were not typed, from FIREDRILL_ variables and from the configuration file. It also
// turns the flags that are set back into a command line.
package config
