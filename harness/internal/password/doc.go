// Package password masks passwords in commands, scripts and output, before they are recorded or shown. It also removes
// the secrets of imported files.
//
// It recognises a secret by its context: a flag, the name of a variable or a key, a URL, or the input of a program that asks
// for one. The rules are in rules.go, names.go, arguments.go and url.go, and file.secrets applies them for both Redact and
// Masker. Most are patterns, because the text may be a fragment of any language, with nested quoting.
//
// The two differ only when in doubt. A Masker also masks a password that may be a variable or a path. Redact keeps such a value
// and reports the line as suspect, because the file must still work.
package password
