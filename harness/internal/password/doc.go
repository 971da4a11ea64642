// Package password masks passwords in commands, scripts and output, before they are recorded or shown. It also removes
// the secrets of imported files.
//
// It recognises a password by its context: a flag, the name of a variable or a key, a URL, or the input of a program that asks
// for one. Mask uses patterns rather than a parser, because the text may be a fragment of any language, with nested quoting.
// When in doubt, Mask masks the value. Redact does the opposite, because the file must still work: it keeps the value and
// reports the line as suspect. For example, Redact treats the value of -p as a password only for programs known to use the flag
// that way.
package password
