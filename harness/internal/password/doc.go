// Package password masks passwords in commands, scripts and output, before they are recorded or shown.
//
// It recognises a password by its context: a flag, the name of a variable or a key, a URL, or the input of a program that
// asks for one. It does not parse, because the text may be a fragment of any language, quoted several times over. If in
// doubt, it masks too much.
package password
