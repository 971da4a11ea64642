// Package option declares the options of the commands that start hosts, and the rules for combining them. An option is a flag,
// and may also be an environment variable and a key in a YAML file.
//
// table.go lists the commands and files that accept each option, and the option's traits. rules.go lists the options that
// exclude or require each other. Each command still defines its own flags and their help texts.
package option
