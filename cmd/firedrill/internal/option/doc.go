// Package option declares the options of the commands that start hosts, and the rules for combining them. An option is a
// flag, and may also be a variable and a key of a file.
//
// table.go says which commands and files have an option, and how it is treated. rules.go says which options exclude or need
// each other. The commands bind the flags to their variables, and describe them in their own words.
package option
