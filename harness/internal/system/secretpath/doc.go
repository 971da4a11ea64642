// Package secretpath checks the paths of files with secrets. A user may pass the secret itself by mistake, so the value of such
// a flag must not be quoted until it is known to name a file.
package secretpath
